#pragma once
#include <functional>
#include <memory>

#include "base/bytes.h"
#include "base/status.h"
#include "client/cluster/links.h"
#include "client/cluster/loop.h"

namespace client {

/// Requests to one broker, of which many may be under way. On the loop.
class ProduceStream {
  public:
    virtual ~ProduceStream() = default;
    /// The payload is kept by its owner until it has left.
    virtual void send(base::Bytes head, std::shared_ptr<const void> owner, base::View payload) = 0;
    /// From now on short requests that wait for their turn leave together.
    virtual void allow_bundles() = 0;
    /// So many more requests have their reply, for which others may have waited.
    virtual void answered(size_t requests) = 0;
    virtual void cancel() = 0;
};

struct ProduceStreamEvents {
    std::function<void(base::View reply)> replied;   // in the order of the requests
    std::function<void(const base::Status&)> ended;  // once, and nothing after it
};
/// Keeps itself until it has ended, for which the loop must run.
std::shared_ptr<ProduceStream> open_produce_stream(std::shared_ptr<Loop>, const Link&,
                                                   ProduceStreamEvents);

}  // namespace client
