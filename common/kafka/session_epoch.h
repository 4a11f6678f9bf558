#pragma once
#include <cstdint>
#include <limits>

// Fetch sessions and share sessions number their requests in the same way.
namespace kafka {

/// A request with this epoch begins a new session.
inline constexpr int32_t initial_session_epoch = 0;
/// A request with this epoch ends its session, if it has one.
inline constexpr int32_t final_session_epoch = -1;

/// Returns the epoch of the following request. It wraps around to 1, which continues the session.
constexpr int32_t next_session_epoch(int32_t epoch) {
    return epoch == std::numeric_limits<int32_t>::max() ? 1 : epoch + 1;
}

}  // namespace kafka
