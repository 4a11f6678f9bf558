// Returns responses from the coordinators' shards to the requesting shard.
#pragma once
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "base/function.h"
#include "io/shard.h"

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

/// Collects the parts of a response on the requesting shard, in request order.
template <class Part>
class Gather {
  public:
    using Done = base::Function<void(std::vector<Part>)>;
    static std::shared_ptr<Gather> of(size_t parts, Done done) {
        auto gather = std::make_shared<Gather>();
        gather->parts_.resize(parts);
        gather->missing_ = parts;
        gather->done_ = std::move(done);
        if (parts == 0) gather->done_({});
        return gather;
    }
    void put(size_t at, Part part) {
        parts_[at] = std::move(part);
        if (--missing_ == 0) done_(std::move(parts_));
    }

  private:
    std::vector<Part> parts_;
    size_t missing_ = 0;
    Done done_;
};

}  // namespace coordination
