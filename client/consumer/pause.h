#pragma once
#include <algorithm>

#include "base/time.h"

namespace client {

/// The delay before a consumer reopens a call that has failed `failures` times in a row.
inline base::InstantMs retry_backoff_ms(int failures) {
    constexpr base::InstantMs initial_ms = 10, max_ms = 1000;
    return std::min(initial_ms << std::min(failures, 10), max_ms);
}

}  // namespace client
