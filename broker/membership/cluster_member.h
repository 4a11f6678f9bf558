#pragma once
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "broker/membership/foreign_calls.h"
#include "broker/membership/link_faults.h"
#include "broker/membership/recovery_guard.h"
#include "broker/settings.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/shard.h"
#include "common/io/transport/server.h"
#include "controller/quorum/peers.h"
#include "controller/rpc/client.h"
#include "controller/rpc/endpoint.h"
#include "controller/service/service.h"

namespace grpc {
class Service;
}
namespace storage {
class Store;
}

namespace broker {

/// This node as a member of its cluster's quorum: the metadata log in the store, the controller's
/// service on it, and the gRPC connections to the other nodes, all on a shard of their own, so that
/// clients' requests don't hold up what keeps the cluster together.
class ClusterMember {
  public:
    struct Events {
        /// On the home shard.
        base::Function<void(const quorum::Standing&)> on_standing;
        base::Function<void(const controller::Failover&)> on_failover;
        base::Function<void(const base::Status&)> on_failure;
        /// Who is a member, and its HOST:PORT.
        base::Function<void(const std::map<base::BrokerId, std::string>&)> on_addresses;
        /// From which nodes a fault cuts this one off.
        base::Function<void(const std::set<int32_t>&)> on_cut;
        /// The connection to a node broke; and there is one again.
        base::Function<void(base::BrokerId)> on_lost;
        base::Function<void(base::BrokerId)> on_found;
        /// See RecoveryGuard::lost_majority. Repeated while there is no leader.
        base::Function<void(const std::string&)> on_lost_majority;
    };
    /// Opens the log. A node with a blank disk founds the cluster together with the other
    /// configured voters, or joins it if there is one; until that is done this blocks, unless
    /// `stopping` says to give up. `cluster_id`: as configured or marked; empty: not known.
    /// `services`: what else is served where other nodes reach this one. They outlive this, and are
    /// called from now on. `security`: of all connections between nodes; null: in the clear.
    /// kDataLoss and kFailedPrecondition as LogStore::open; kFailedPrecondition too if the address
    /// can't be listened on, or the others are of another cluster; kCancelled.
    static base::Result<std::unique_ptr<ClusterMember>> start(
        const Settings&, storage::Store&, const std::string& cluster_id, Events,
        const std::function<bool()>& stopping, std::vector<grpc::Service*> services,
        std::shared_ptr<const transport::Security> security);
    ~ClusterMember();

    io::Shard& home() { return shards_->at(0); }
    controller::Service& service() { return *service_; }
    /// Null in a cluster that nobody can join.
    controller::rpc::Client* client() { return client_.get(); }
    const std::string& cluster_id() const { return cluster_id_; }
    /// The topics that this node's disk knew of when it was opened, and how far its log went then.
    const absl::flat_hash_set<base::TopicId>& topics_at_open() const { return topics_at_open_; }
    int64_t index_at_open() const { return index_at_open_; }
    /// On the home shard.
    RecoveryGuard& recovery() { return *recovery_; }
    /// On the home shard.
    const ForeignCalls& foreign_calls() const { return foreign_calls_; }
    /// As on_addresses tells when they change. On the home shard.
    const std::map<base::BrokerId, std::string>& addresses() const { return addresses_; }
    /// As on_cut tells. On the home shard.
    const std::set<int32_t>& cut() const { return cut_; }
    /// Whether nobody listens where the cluster says that this node does. On the home shard.
    bool gone(base::BrokerId) const;

    /// What the node's gRPC listener tells who asks for its health. False from the start.
    void set_serving(bool);

    /// Lets another node lead, if this one does. Ends all that reaches other nodes; then the
    /// threads. What is posted to home() afterwards does not run. Blocks.
    void stop();

  private:
    ClusterMember(const Settings& settings, Events events, std::vector<grpc::Service*> services,
                  std::shared_ptr<const transport::Security> security)
        : settings_(settings),
          events_(std::move(events)),
          services_(std::move(services)),
          security_(std::move(security)) {}
    base::Status open(storage::Store&, const std::string& cluster_id,
                      const std::function<bool()>& stopping);
    base::Status connect();
    void unreachable(const raft::Member&, quorum::Trouble, const base::Status&);
    void hand_over();
    void standing_changed(const quorum::Standing&);
    void log_standing(const quorum::Standing& before, const quorum::Standing& now) const;
    void update_roster();
    /// Whether it has started at another address than its log knew.
    bool moved() const;
    /// Whether it takes part as it should, at its address, and hears who leads.
    bool settled() const;
    void look_after_membership();
    /// Asks the others to be taken in, until it is settled.
    void apply_if_outside();
    /// Finds out whether a member has rejected our stream because of a recovery or a new disk.
    void probe(const raft::Member&);
    void observe(const base::Result<controller::rpc::JoinReply>&);
    void answered(const base::Result<controller::rpc::JoinReply>&);
    void answer(controller::rpc::Call,
                base::Function<void(base::Result<controller::rpc::CallResult>)>);
    controller::rpc::JoinReply answer(const controller::rpc::JoinRequest&);
    base::Status answer(const controller::rpc::TransferRequest&);
    base::Status of_this_cluster(const std::string& cluster_id) const;
    std::set<std::string> others() const;
    void cut_off(const std::set<int32_t>& nodes);

    const Settings& settings_;
    Events events_;
    std::vector<grpc::Service*> services_;
    const std::shared_ptr<const transport::Security> security_;
    std::string cluster_id_;
    absl::flat_hash_set<base::TopicId> topics_at_open_;
    int64_t index_at_open_ = 0;
    std::unique_ptr<RecoveryGuard> recovery_;
    ForeignCalls foreign_calls_;
    std::string lost_majority_;  // as logged
    std::unique_ptr<io::Shards> shards_;
    std::unique_ptr<controller::Service> service_;
    std::unique_ptr<controller::rpc::Client> client_;
    std::unique_ptr<quorum::Peers> peers_;
    std::unique_ptr<controller::rpc::Endpoint> endpoint_;
    std::unique_ptr<transport::Server> server_;
    raft::Configuration found_;           // in the log at the start
    std::set<raft::Member> by_operator_;  // whose address is that of controller.quorum.voters
    std::set<raft::Member> gone_;         // nobody listens there; on the home shard
    std::map<raft::Member, std::string> rejections_;  // of this node's streams: why, as logged
    std::map<raft::Member, int> closings_;            // of them before an answer, one after another
    std::map<base::BrokerId, std::string> addresses_;
    std::set<int32_t> cut_;
    quorum::Standing standing_;  // as logged
    std::unique_ptr<io::Timer> joining_;
    int rounds_without_leader_ = 0;
    std::unique_ptr<FaultFile> faults_;
    bool stopped_ = false;
};

}  // namespace broker
