#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/io/transport/call_tracker.h"
#include "replication/exchange.h"
#include "replication/partitions.h"
#include "replication/streams/options.h"

namespace grpc {
class Service;
}

namespace replication {

namespace streams {
class Entrance;
class Quotas;
struct Throttles;
}  // namespace streams

/// Everything between replicas of one partition on different brokers: each shard's Exchange, over
/// the gRPC streams of proto/replication.proto.
class Streams {
  public:
    Streams();
    /// Stops. The server that was given service() is gone by then.
    ~Streams();

    /// For a Server, from now on. It refuses with UNAVAILABLE but between start() and stop().
    grpc::Service& service();

    /// Both outlive stop().
    void start(io::Shards&, Partitions&, streams::Options);
    /// By shard; valid until the shards stop. After stop() they carry nothing.
    std::vector<Exchange*> exchanges();

    // From any thread, between start() and stop():

    /// HOST:PORT of every member of the cluster. Nobody else may follow.
    void set_addresses(const std::map<base::BrokerId, std::string>&);
    /// As if the cable to these nodes were cut, until they are no longer in the set.
    void set_cut(const std::set<int32_t>& nodes);
    /// Of what it sends; none at first.
    void set_throttles(const streams::Throttles&);

    /// Ends all streams and waits for their end; nothing is called after it. Not from a shard.
    void stop();

  private:
    class Local;

    transport::CallTracker in_flight_{transport::CallTracker::Start::closed};
    std::unique_ptr<streams::Entrance> entrance_;
    io::Shards* shards_ = nullptr;
    streams::Options options_;
    std::unique_ptr<streams::Quotas> quotas_;
    std::vector<std::unique_ptr<Local>> locals_;
};

}  // namespace replication
