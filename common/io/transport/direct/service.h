#pragma once
#include <memory>

#include "common/io/descriptor.h"
#include "common/io/transport/direct/shard_hint.h"

namespace transport {

class Security;

/// An accepted connection, from which nothing has been read.
struct DirectSocket {
    io::Descriptor socket;
    ShardHint hint;
    std::shared_ptr<const Security> security;  // null: plaintext
};

/// A grpc::Service that also derives from this class is offered each connection of its Server that
/// has a shard hint, to serve it with a DirectCall.
class DirectService {
  public:
    /// Runs on the listener's thread. Unless it moves the socket, gRPC's library serves it.
    virtual void offer(DirectSocket&) = 0;

  protected:
    ~DirectService() = default;
};

}  // namespace transport
