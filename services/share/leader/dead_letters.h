#pragma once
#include <cstdint>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "services/share/leader/environment.h"

namespace share {

struct DeadLetterBatch {
    base::Bytes bytes;
    base::Offset end = 0;  // the offset after its last dead letter
    size_t too_large = 0;  // those whose key or value did not fit
};

/// Builds a record batch of the request's first dead letters, at least one, with the headers of
/// KIP-1191. A key and value are left out if compaction has removed them, or if the record would
/// exceed `max_bytes`, the dead-letter topic's max.message.bytes. Blocks.
base::Result<DeadLetterBatch> build_dead_letters(const DeadLetterRequest&,
                                                 std::string_view source_topic, size_t max_bytes,
                                                 base::TimestampMs now);

}  // namespace share
