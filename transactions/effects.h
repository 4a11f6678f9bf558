#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "kafka/errors.h"
#include "transactions/records.h"

namespace transactions {

/// Names a request that waits for its answer; the shell keeps the callback. 0: none.
using RequestId = uint64_t;
/// Names a record on its way to the log; the shell reports back with Transactions::persisted.
using WriteId = uint64_t;

/// Both clocks, as told by the shell: deadlines use the first, records the second.
struct Now {
    base::InstantMs instant = 0;
    base::TimestampMs wall = 0;
};

// Requests, without what the shell has checked or looked up: authorization, and that the topics
// exist.

struct InitProducerId {
    std::string transactional_id;
    int32_t timeout_ms = 0;
    Producer expected;  // the one that the client goes on with; none: a new client
    bool two_phase_commit = false;
    bool keep_prepared = false;
    bool by_operator = false;  // who only wants to end the open transaction; for the log
};

/// AddPartitionsToTxn, and AddOffsetsToTxn, which adds the group's partition of __consumer_offsets.
struct AddPartitions {
    std::string transactional_id;
    Producer producer;
    std::set<Partition> partitions;
    /// 2 if a partition's leader asks on behalf of a produce (version 4 and above), else 0.
    int16_t client_version = 0;
};

struct EndTransaction {
    std::string transactional_id;
    Producer producer;
    bool commit = false;
    int16_t client_version = 0;  // 2 from EndTxn version 5 on, else 0
};

// Effects.

struct Write {
    WriteId id = 0;
    Record record;
    std::string transactional_id;
};

/// Of InitProducerId and of EndTxn version 5 `producer` is what the client goes on with. Clients
/// that don't know 90 (`producer_fenced`) yet are told 47 by the shell.
struct Answer {
    RequestId to = 0;
    kafka::ErrorCode error = kafka::ErrorCode::none;
    Producer producer;
};

/// Names the markers of one transaction: an answer to those of a coordinator in an earlier leader
/// epoch is none to its successor's. Two Transactions in one epoch may give the same name.
struct MarkersId {
    base::LeaderEpoch coordinator_epoch = -1;
    uint64_t number = 0;

    auto operator<=>(const MarkersId&) const = default;
};

/// End-of-transaction markers to write, one to each of the partitions: WriteTxnMarkers to today's
/// leaders. The shell tells the outcome of each with Transactions::marked.
struct Markers {
    MarkersId id;
    std::string transactional_id;
    Producer producer;
    bool commit = false;
    int16_t client_version = 0;  // WriteTxnMarkers' transaction_version
    std::set<Partition> partitions;
};

/// What shall come of one event. An answer that promises durability is not here: it leaves with the
/// call to Transactions::persisted that reports its write, and so do markers.
struct Effects {
    std::vector<Answer> answers;
    std::vector<Write> writes;
    std::vector<Markers> markers;
    size_t new_producer_ids = 0;  // to get from the controller, for Transactions::new_producer_id
    size_t refused_ids = 0;       // new ones, for which there is no room
};

/// One event being handled.
struct Turn {
    const Now now;
    Effects effects;

    void answer(RequestId to, kafka::ErrorCode error, Producer producer = {}) {
        if (to != 0) effects.answers.push_back({to, error, producer});
    }
};

}  // namespace transactions
