#pragma once
#include <cstddef>
#include <memory>
#include <utility>

#include "common/base/function.h"

namespace broker::handlers {

/// Returns a function to call `count` times, on one shard. The last call runs `done`, which runs at
/// once if `count` is 0.
inline auto when_all(size_t count, base::Function<void()> done) {
    struct Pending {
        size_t count;
        base::Function<void()> done;
    };
    const auto pending = std::make_shared<Pending>(Pending{count, std::move(done)});
    if (count == 0) pending->done();
    return [pending] {
        if (--pending->count == 0) pending->done();
    };
}

}  // namespace broker::handlers
