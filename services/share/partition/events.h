// The inputs and outputs of a share partition.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "common/base/ids.h"
#include "services/share/types.h"

namespace share {

/// The offsets from a requested one to the end of its record batch.
struct LogBatch {
    base::Offset last_offset = 0;
    /// False for a control batch, an aborted batch under read_committed, and a compacted gap.
    bool deliverable = true;
};
/// Reads the batch that contains an offset. Offsets are requested in ascending order, and each
/// deliverable batch contributes at least one record. nullopt ends the acquisition: the offset is
/// not readable yet, or the response is full.
using ReadBatch = absl::FunctionRef<std::optional<LogBatch>(base::Offset)>;

struct AcquireOptions {
    std::string_view member;
    int32_t max_records = 500;
    /// Acquired ranges end at the first batch boundary after this many records.
    int32_t batch_size = 500;
    /// Never exceeds `max_records` (KIP-1206). Otherwise the last record batch is completed.
    bool record_limit = false;
};

struct AcquiredRecords {
    base::Offset first_offset = 0;
    base::Offset last_offset = 0;
    int16_t delivery_count = 0;

    int64_t size() const { return last_offset - first_offset + 1; }
    bool operator==(const AcquiredRecords&) const = default;
};

/// The values are Kafka's.
enum class AcknowledgeType : int8_t { gap = 0, accept = 1, release = 2, reject = 3, renew = 4 };

struct Acknowledgement {
    base::Offset first_offset = 0;
    base::Offset last_offset = 0;
    AcknowledgeType type = AcknowledgeType::accept;

    bool operator==(const Acknowledgement&) const = default;
};

/// Numbers the writes of one share partition, from 1.
using WriteId = uint64_t;
inline constexpr WriteId kNoWrite = 0;

/// The fields of a WriteRequest that the share partition decides.
struct StateWrite {
    WriteId id = kNoWrite;
    base::Offset start_offset = 0;
    int32_t delivery_complete_count = 0;
    std::vector<StateBatch> batches;
};

/// Records to be written to the group's dead-letter topic (KIP-1191).
struct DeadLetters {
    base::Offset first_offset = 0;
    base::Offset last_offset = 0;
    int16_t delivery_count = 0;
    bool rejected = false;  // false: they reached the delivery limit

    bool operator==(const DeadLetters&) const = default;
};

/// Numbers of records. A change of state counts once it is durable.
struct DeliveryCounts {
    int64_t acquired = 0;
    int64_t redelivered = 0;  // of the acquired ones
    int64_t accepted = 0;
    int64_t released = 0;  // by an acknowledgement, or at the end of a session
    int64_t rejected = 0;
    int64_t expired = 0;
    int64_t dead_letters = 0;

    DeliveryCounts& operator+=(const DeliveryCounts&);
    bool operator==(const DeliveryCounts&) const = default;
};

}  // namespace share
