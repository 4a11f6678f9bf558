// Limits that bound the time and memory of one request: docs/security.md, "Costly requests".
#pragma once
#include <cstddef>
#include <limits>

#include "common/base/status.h"
#include "common/kafka/wire.h"

namespace broker {

struct EntryCounts {
    size_t outer = 0;
    /// Each takes one byte, which the decoder does not count, and may become a range of its own.
    size_t acknowledge_types = 0;
};

struct RequestLimits {
    /// In the request's own arrays, without nested ones. They cost most: each is authorized.
    size_t outer_entries = 0;
    kafka::Budget budget;
    /// Further ones are dropped: each repetition of a large group would cost as much as the first.
    size_t repeats = std::numeric_limits<size_t>::max();

    /// They grow with the cluster, so that a request may name all of its partitions.
    static RequestLimits of(kafka::ApiKey, size_t partitions, size_t body_bytes);
    static RequestLimits none(size_t body_bytes);

    /// kResourceExhausted names the limit that is exceeded.
    base::Status check(const EntryCounts&) const;
};

}  // namespace broker
