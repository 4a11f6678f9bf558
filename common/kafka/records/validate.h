#pragma once
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/expected.h"
#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/batch_bytes.h"
#include "common/kafka/records/compression.h"

namespace kafka {

struct Record;

/// What a topic and a Produce request ask of a client's batch.
struct BatchRules {
    uint32_t max_message_bytes = 1'048'588;                     // max.message.bytes
    bool keys_required = false;                                 // cleanup.policy has compact
    TimestampType timestamp_type = TimestampType::create_time;  // message.timestamp.type
    // message.timestamp.before.max.ms and .after.max.ms: how far a CreateTime may lie from now.
    int64_t timestamp_before_max_ms = std::numeric_limits<int64_t>::max();
    int64_t timestamp_after_max_ms = 3'600'000;
    std::optional<Compression> compression;  // compression.type; nothing: as the producer chose
    bool zstd_allowed = true;                // from Produce version 7 on
    size_t decompressed_max_bytes = size_t{64} << 20;
    // max.decompressed.message.bytes: of one record of a compressed batch, without its length.
    int32_t decompressed_record_max_bytes = std::numeric_limits<int32_t>::max();
};

/// A record for which its batch was refused.
struct RecordError {
    int32_t index = 0;  // in the batch, from 0
    std::string message;
};

/// A response lists only the first ones.
inline constexpr size_t max_record_errors = 64;

/// Sees each well-formed record of a batch. The record's views are valid only during the call.
class RecordVisitor {
  public:
    virtual ~RecordVisitor() = default;
    virtual void visit(const Record&, int32_t index) = 0;
};

/// Why a batch was refused. One bad record refuses the whole batch.
struct BatchRefused {
    ErrorCode code = ErrorCode::none;
    std::string message;
    std::vector<RecordError> records;  // the first few; empty: the batch itself is at fault
};

struct BatchAccepted {
    /// Set if the batch had to be compressed anew: append this instead.
    std::optional<base::Bytes> rebuilt;
    int32_t count = 0;
    base::TimestampMs max_timestamp = -1;
};

/// Checks what a client sent for one partition before a leader appends it, and readies it: sets the
/// largest timestamp, the timestamp type and the checksum in place, or builds it anew with the
/// topic's codec, or with its own if Java could not read it. Offsets and leader epoch are the log's
/// to set. Refused bytes are left as they were. Of records in several places only what lies in two
/// of them is copied, unless they are compressed, or to be. `visitor` may see records of a batch
/// that is then refused.
///
///   2   lengths or checksum don't match, or the compressed stream is corrupt
///   10  larger than max_message_bytes, or than decompressed_max_bytes once decompressed
///   32  a timestamp outside the window, or LogAppendTime claimed on a CreateTime topic
///   43  a format older than batches of magic 2
///   76  a codec that is unknown or not for this version of Produce
///   87  not exactly one batch; counts, offsets, producer fields, keys or records that make no
///   sense; a record larger than decompressed_record_max_bytes
base::Expected<BatchAccepted, BatchRefused> validate_batch(const BatchBytes& bytes,
                                                           const BatchRules&, base::TimestampMs now,
                                                           RecordVisitor* visitor = nullptr);

}  // namespace kafka
