// Returns responses from the coordinators' shards to the requesting shard.
#pragma once
#include <utility>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace coordination {

/// Wraps `reply` so that it runs on the shard `from`.
template <class Response>
base::Function<void(Response)> reply_on(io::Shard& from, base::Function<void(Response)> reply) {
    return [&from, reply = std::move(reply)](Response response) mutable {
        if (from.here()) return reply(std::move(response));
        from.post([reply = std::move(reply), response = std::move(response)]() mutable {
            reply(std::move(response));
        });
    };
}

}  // namespace coordination
