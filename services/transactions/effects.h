#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "services/transactions/records.h"

namespace transactions {

/// Identifies a request that awaits its response. The shell keeps the callback. 0: none.
using RequestId = uint64_t;
/// Identifies a write in flight. The shell reports its outcome with Transactions::persisted.
using WriteId = uint64_t;

/// The time, supplied by the shell: deadlines use `instant`, and records use `wall`.
struct Now {
    base::InstantMs instant = 0;
    base::TimestampMs wall = 0;
    bool is_short_of_memory = false;  // a request that would create a transactional id has to retry
};

// Requests. The shell has already authorized them, and checked that their topics exist.

struct InitProducerId {
    std::string transactional_id;
    int32_t timeout_ms = 0;
    Producer expected;  // the client's current id and epoch; unset for a new client
    bool two_phase_commit = false;
    bool keep_prepared = false;
    bool by_operator = false;  // sent only to abort the open transaction; affects logging
};

/// AddPartitionsToTxn, and AddOffsetsToTxn, which adds the group's partition of __consumer_offsets.
struct AddPartitions {
    std::string transactional_id;
    Producer producer;
    std::set<Partition> partitions;
    /// 2 if a partition's leader sends it on behalf of a produce (version 4 and above), else 0.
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

/// For InitProducerId and EndTxn version 5, the client continues with `producer`. The shell maps
/// `producer_fenced` to `invalid_producer_epoch` for older clients.
struct Response {
    RequestId to = 0;
    kafka::ErrorCode error = kafka::ErrorCode::none;
    Producer producer;
};

/// Identifies the markers of one transaction, so that a coordinator ignores results for markers of
/// an earlier leader epoch. Two Transactions objects in the same epoch may use the same id.
struct MarkersId {
    base::LeaderEpoch coordinator_epoch = -1;
    uint64_t number = 0;

    auto operator<=>(const MarkersId&) const = default;
};

/// Transaction markers to write, one per partition, by WriteTxnMarkers to the current leaders. The
/// shell reports each outcome with Transactions::marked.
struct Markers {
    MarkersId id;
    std::string transactional_id;
    Producer producer;
    bool commit = false;
    int16_t client_version = 0;  // WriteTxnMarkers' transaction_version
    std::set<Partition> partitions;
};

/// The effects of one event. Markers, and responses that promise durability, are returned only by
/// the call to Transactions::persisted that reports their write.
struct Effects {
    std::vector<Response> responses;
    std::vector<Write> writes;
    std::vector<Markers> markers;
    size_t new_producer_ids = 0;  // to allocate and pass to Transactions::new_producer_id
    size_t refused_ids = 0;       // new transactional ids rejected for lack of capacity
};

/// The state of handling one event.
struct Turn {
    const Now now;
    Effects effects;

    void respond(RequestId to, kafka::ErrorCode error, Producer producer = {}) {
        if (to != 0) effects.responses.push_back({to, error, producer});
    }
};

}  // namespace transactions
