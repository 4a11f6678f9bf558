#pragma once
#include <algorithm>
#include <cstdint>

namespace base {

/// Exponential backoff. The caller counts its retries, and adds jitter if it needs any.
struct Backoff {
    int64_t initial_ms;
    int64_t max_ms;

    /// The delay after `retries` earlier retries: `initial_ms` for 0, then doubling up to `max_ms`.
    constexpr int64_t delay_ms(int64_t retries) const {
        int64_t delay = initial_ms;
        for (; retries > 0 && delay > 0 && delay < max_ms; --retries)
            delay += std::min(delay, max_ms - delay);
        return std::min(delay, max_ms);
    }
};

}  // namespace base
