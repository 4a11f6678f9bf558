#pragma once
#include <functional>
#include <memory>

#include "client/cluster/links.h"
#include "client/cluster/loop.h"
#include "common/base/bytes.h"
#include "common/base/status.h"

namespace client {

/// A pipelined stream of produce requests to one broker. Used on the loop.
class ProduceStream {
  public:
    virtual ~ProduceStream() = default;
    /// `owner` keeps the payload alive until it is sent.
    virtual void send(base::Bytes head, std::shared_ptr<const void> owner, base::View payload) = 0;
    /// From now on, small queued requests may be sent together in a bundle.
    virtual void allow_bundles() = 0;
    /// Records that this many more requests have their replies, which may unblock queued ones.
    virtual void acknowledge(size_t requests) = 0;
    virtual void cancel() = 0;
};

struct ProduceStreamEvents {
    std::function<void(base::View reply)> replied;   // in request order
    std::function<void(const base::Status&)> ended;  // called once, last
};
/// The stream keeps itself alive until it has ended, which requires the loop to be running.
std::shared_ptr<ProduceStream> open_produce_stream(std::shared_ptr<Loop>, const Link&,
                                                   ProduceStreamEvents);

}  // namespace client
