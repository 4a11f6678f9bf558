#pragma once
#include <memory>

#include "broker/membership/controller_link.h"
#include "broker/membership/health.h"
#include "broker/membership/registration.h"
#include "broker/replicas/isr_changes.h"
#include "broker/replicas/metadata_follower.h"
#include "broker/replicas/testing.h"
#include "broker/shard/local.h"
#include "broker/tiering/tiers.h"
#include "replication/partitions.h"
#include "services/groups/coordinators.h"
#include "services/share/state/coordinators.h"
#include "services/transactions/coordinators.h"
#include "tests/cluster_sim/streams.h"

namespace cluster_sim {

/// The real parts of a broker that decide whether its partitions are served, connected and started
/// as in broker/node/. It has no Kafka listener, and its coordinators stay idle.
class Broker {
  public:
    struct Surroundings {
        const broker::Settings& settings;
        Network& network;
        io::Shard& home;  // of the controller service
        io::Shards& shards;
        io::Disk& disk;
        storage::Store& store;
        controller::Service& service;
        broker::ControllerLink& link;
        std::function<Streams*(int)> find_streams;
    };
    /// On a thread of the process, as it reads the disk.
    Broker(const Surroundings&, broker::BucketSetup);
    /// Only after the process was killed.
    ~Broker();

    /// Registers, opens the logs and asks to be unfenced. On the home shard.
    void join();
    io::Shard& shard() { return around_.shards.at(0); }
    Streams& streams() { return streams_; }
    replication::Partitions& partitions() { return partitions_; }
    /// The metadata that it gives to clients.
    const metadata::ImagePtr& image() const { return locals_.front()->image; }
    const std::vector<kafka::Degradation>& degradations() const { return health_.degradations(); }
    bool has_session() const { return io::monotonic_clock() < session_end_; }

  private:
    void enter_service(int64_t epoch);

    const Surroundings around_;
    std::vector<std::unique_ptr<broker::Local>> locals_;
    broker::Tiers tiers_;
    replication::Partitions partitions_;
    Streams streams_;
    broker::IsrChanges isr_changes_;
    broker::NoTopics topics_;
    broker::StubOutside transaction_environment_;
    broker::StubShareEnvironment share_environment_;
    groups::Coordinators groups_{around_.shards, {}, topics_};
    transactions::Coordinators transactions_{around_.shards, {}, transaction_environment_};
    share::state::Coordinators share_state_{around_.shards, {}, share_environment_};
    broker::MetadataFollower follower_;
    broker::Health health_;
    broker::Registration registration_;
    InstantMs session_end_ = 0;
};

}  // namespace cluster_sim
