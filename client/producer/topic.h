#pragma once
#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "client/cluster/topic_id.h"
#include "client/producer/batch.h"
#include "client/producer/send_queue.h"
#include "client/wire/messages.h"
#include "common/base/time.h"

namespace client {

struct Topic;
struct Stream;

/// A producer's state for one partition.
struct Partition {
    Partition(Topic& of, int32_t at, bool transactional)
        : topic(of), index(at), queue(transactional) {}

    Topic& topic;
    const int32_t index;
    std::atomic<int32_t> leader{-1};  // -1: unknown

    // Under the outbox's mutex:
    BatchPtr open;                 // being filled; may be null
    std::vector<BatchPtr> closed;  // older than `open`
    bool busy = false;             // has batches queued or in flight

    // On the sender's loop:
    SendQueue queue;
    base::Uuid topic_id;       // the target of its batches; zero before the first
    Stream* stream = nullptr;  // carries the batches in flight
    kafka::Error last_failure;
};

struct Topic {
    Topic(std::string topic_name, base::InstantMs now)
        : name(std::move(topic_name)), refreshed_at(now) {}

    const std::string name;

    // Under the outbox's mutex:
    TopicId id;
    std::vector<std::unique_ptr<Partition>> partitions;
    size_t count = 0;         // current partitions; any further ones are from a deleted topic
    size_t sticky_index = 0;  // the partition for records without a key
    bool sticky_batch_full = false;  // time to move to the next partition
    /// Half of the smallest batch that was rejected as too large.
    size_t max_batch_bytes = std::numeric_limits<size_t>::max();

    // On the sender's loop:
    bool refreshing = false;  // a Metadata request is in flight
    base::InstantMs refreshed_at;
};

}  // namespace client
