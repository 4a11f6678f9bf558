#pragma once
#include <memory>
#include <vector>

#include "common/io/shard.h"
#include "common/io/transport/call_tracker.h"
#include "replication/streams/followers.h"

namespace grpc {
class Service;
}

namespace replication::streams {

/// Where followers come in: the gRPC service, which gives each stream to the shard that it asks
/// for. Refuses with UNAVAILABLE while the tracker is closed.
class Entrance {
  public:
    /// The tracker outlives it.
    explicit Entrance(transport::CallTracker&);
    ~Entrance();

    grpc::Service& service();
    /// Before the tracker is opened. They outlive every call.
    void lead_to(io::Shards&, std::vector<Followers*> by_shard);

  private:
    class Service;
    std::unique_ptr<Service> service_;
};

}  // namespace replication::streams
