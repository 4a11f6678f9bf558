#pragma once
#include <cstdint>

namespace controller {

/// A cluster with a link moves to a range of this many producer ids, which other clusters don't
/// use.
inline constexpr int64_t producer_id_range = int64_t{1} << 32;

/// Producer ids that one broker hands out: [first, first + size).
struct ProducerIdBlock {
    int64_t first = 0;
    int32_t size = 0;

    bool operator==(const ProducerIdBlock&) const = default;
};

}  // namespace controller
