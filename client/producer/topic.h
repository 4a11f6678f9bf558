#pragma once
#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "base/time.h"
#include "client/cluster/topic_id.h"
#include "client/producer/batch.h"
#include "client/producer/send_queue.h"
#include "client/wire/messages.h"

namespace client {

struct Topic;
struct Stream;

/// What a producer has for one partition.
struct Partition {
    Partition(Topic& of, int32_t at, bool transactional)
        : topic(of), index(at), lane(transactional) {}

    Topic& topic;
    const int32_t index;
    std::atomic<int32_t> leader{-1};  // -1: none is known

    // Under the outbox's mutex:
    BatchPtr open;                 // is being filled; null: none
    std::vector<BatchPtr> closed;  // before that
    bool busy = false;             // it has anything to be sent, or on its way

    // On the sender's loop:
    Lane lane;
    base::Uuid topic_id;       // that its batches leave for; zero: none has
    Stream* stream = nullptr;  // that those under way have left by
    kafka::Error last_failure;
};

struct Topic {
    Topic(std::string called, base::InstantMs now) : name(std::move(called)), asked_at(now) {}

    const std::string name;

    // Under the outbox's mutex:
    TopicId id;
    std::vector<std::unique_ptr<Partition>> partitions;
    size_t count = 0;        // of those that it has; others were of a former topic
    size_t turn = 0;         // of the partition that gets records without a key
    bool turn_over = false;  // it has filled a batch
    /// Half of the smallest batch that was rejected as too large.
    size_t max_batch_bytes = std::numeric_limits<size_t>::max();

    // On the sender's loop:
    bool asking = false;  // who leads it
    base::InstantMs asked_at;
};

}  // namespace client
