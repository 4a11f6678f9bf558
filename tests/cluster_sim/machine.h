#pragma once
#include <memory>
#include <set>

#include "common/io/memory_disk.h"
#include "storage/store/memory_store.h"
#include "tests/cluster_sim/broker.h"
#include "tests/cluster_sim/bucket.h"
#include "tests/cluster_sim/disk.h"

namespace cluster_sim {

class Machine;
using Machines = std::vector<std::unique_ptr<Machine>>;

/// A disk, and the node that runs on it from time to time: the real controller service and, if it
/// has that role, a Broker. Raft's messages and the calls to the controller use the simulated
/// network.
class Machine final : private controller::rpc::CallSender {
  public:
    Machine(Network&, Bucket&, Machines& all, broker::Settings);
    ~Machine() override;

    int id() const { return settings_.id.value; }
    /// The member of the quorum that this disk is.
    raft::Member member();
    /// Before the first start.
    void found(const raft::Configuration&);

    void start();
    void crash(bool loses_power);
    bool is_up() const { return node_ != nullptr; }
    bool responds() const { return is_up() && !node_->process.is_paused(); }
    void set_paused(bool paused) { node_->process.set_paused(paused); }
    DiskCondition& disk_condition() { return disk_condition_; }

    /// These are null while the node is down or starting.
    controller::Service* service() { return node_ ? node_->service.get() : nullptr; }
    broker::ControllerLink* link() { return node_ ? node_->link.get() : nullptr; }
    Broker* broker() { return node_ ? node_->broker.get() : nullptr; }
    io::Shard& home() { return node_->member_shards->at(0); }

    /// Notices the peers whose ports refuse connections.
    void dial_peers();

  private:
    struct PendingCall {
        int to = 0;
        CallDone done;
        std::unique_ptr<io::Timer> timeout;
    };
    /// Everything that ends with the process. Later fields use earlier ones.
    struct Node {
        Node(World& world, const DiskCondition& condition)
            : process(world), delays(world, process, condition) {}

        Process process;
        DiskDelays delays;
        std::unique_ptr<io::Disk> disk;
        std::unique_ptr<storage::Store> store;
        std::unique_ptr<io::Shards> member_shards, shards;
        std::map<int, std::shared_ptr<Connection>> raft_connections, call_connections;
        std::map<uint64_t, PendingCall> calls;
        std::set<int> gone;
        std::unique_ptr<controller::Service> service;
        std::unique_ptr<broker::ControllerLink> link;
        std::unique_ptr<Broker> broker;
    };

    Machine& peer(int id) { return *all_.at(static_cast<size_t>(id)); }
    quorum::LogStore::Opened open_log(storage::Store&);
    controller::Service::Options service_options();
    void open();
    std::shared_ptr<Connection> connection(std::map<int, std::shared_ptr<Connection>>&, int to,
                                           base::Function<void()> on_closed = nullptr);
    void send(raft::Message);
    void call(const std::string& address, int32_t to, const controller::rpc::Call&,
              std::chrono::milliseconds timeout, CallDone) override;
    void serve_call(const controller::rpc::Call&, const std::shared_ptr<Connection>&,
                    uint64_t number);
    void fail_calls(int to);
    void finish_call(uint64_t number, base::Result<controller::rpc::CallResult>);

    Network& network_;
    Bucket& bucket_;
    Machines& all_;
    const broker::Settings settings_;
    DiskCondition disk_condition_;
    std::unique_ptr<io::MemoryDisk> disk_ = std::make_unique<io::MemoryDisk>();
    std::unique_ptr<storage::MemoryStore> store_ = std::make_unique<storage::MemoryStore>();
    bool has_power_ = true;
    uint64_t calls_ = 0;
    std::unique_ptr<Node> node_;
};

}  // namespace cluster_sim
