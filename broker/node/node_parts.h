#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/access/access.h"
#include "broker/backup/backups.h"
#include "broker/faults/aimed_faults.h"
#include "broker/handlers/producer_ids.h"
#include "broker/link/links.h"
#include "broker/membership/cluster_member.h"
#include "broker/membership/controller_link.h"
#include "broker/membership/directories.h"
#include "broker/membership/freeze_recovery.h"
#include "broker/membership/health.h"
#include "broker/membership/node_reporter.h"
#include "broker/membership/registration.h"
#include "broker/monitor/monitor.h"
#include "broker/network/connections.h"
#include "broker/network/kafka_client.h"
#include "broker/node/client_symptoms.h"
#include "broker/node/image_cluster.h"
#include "broker/node/node.h"
#include "broker/node/transactions_outside.h"
#include "broker/peers/forwarder.h"
#include "broker/registry/listener.h"
#include "broker/registry/topic_log.h"
#include "broker/replicas/isr_changes.h"
#include "broker/replicas/load_reporter.h"
#include "broker/replicas/metadata_follower.h"
#include "broker/replicas/share_drain_gate.h"
#include "broker/replicas/throttles.h"
#include "broker/requests/lost_leaders.h"
#include "broker/requests/schema_validator.h"
#include "broker/requests/share_state_links.h"
#include "broker/requests/transaction_links.h"
#include "broker/rpc/audit_writer.h"
#include "broker/rpc/donors.h"
#include "broker/rpc/service.h"
#include "broker/rpc/share_environment.h"
#include "broker/services.h"
#include "broker/shard/client_usage.h"
#include "broker/shard/fair_worker.h"
#include "broker/tiering/tiers.h"
#include "common/io/shard.h"
#include "common/io/socket.h"
#include "common/io/transport/reflection.h"
#include "common/io/transport/security.h"
#include "replication/partitions.h"
#include "replication/streams/streams.h"
#include "services/groups/coordinators.h"
#include "services/share/leader/leaders.h"
#include "services/transactions/coordinators.h"
#include "storage/store/rocks_store.h"

namespace broker {

/// The topics of the newest image that requests to any shard may have been answered from.
class ShownTopics final : public groups::Topics {
  public:
    explicit ShownTopics(const std::vector<std::unique_ptr<Local>>& locals) : locals_(locals) {}

    std::optional<base::Uuid> id_of(const io::Shard& here, const std::string& name) const override {
        const auto topic = locals_[here.index()]->newest->topic(name);
        return topic ? std::optional(topic->id) : std::nullopt;
    }
    const groups::Cluster& cluster(const io::Shard& here) const override {
        return *clusters_[here.index()];
    }
    /// Call once the shards' state exists, and before any coordinator does.
    void create_clusters(const Settings& settings) {
        for (const auto& local : locals_)
            clusters_.push_back(std::make_unique<ImageCluster>(*local, settings));
    }

  private:
    const std::vector<std::unique_ptr<Local>>& locals_;
    std::vector<std::unique_ptr<ImageCluster>> clusters_;  // by shard
};

/// In the order in which they depend on each other; what comes first is destroyed last. The shards
/// are reset by hand: timers must go before them, and what is posted to them may refer to the rest.
class Node::Parts {
  public:
    Parts(const Settings& s, std::shared_ptr<io::Disk> d, std::function<bool()> stop_asked)
        : settings(s),
          disk(std::move(d)),
          stopping(std::move(stop_asked)),
          memory(s.request_memory_bytes),
          usage(s.quota_windows) {}

    base::Status open(io::Watchdog*);
    base::Status join();
    base::Status listen();
    base::Status stop();

    const Settings settings;
    const std::shared_ptr<io::Disk> disk;
    const std::function<bool()> stopping;
    Memory memory;
    ClientUsage usage;
    std::unique_ptr<Access> access;
    std::vector<std::unique_ptr<Local>> locals;
    ShownTopics topics{locals};
    std::unique_ptr<Directories> directories;
    std::unique_ptr<Monitor> monitor;
    std::unique_ptr<storage::Store> store;
    std::shared_ptr<transport::Security> security;  // of the gRPC listener; null: it is open
    replication::Streams streams;
    Throttled throttled{settings.id, settings.static_configs};
    std::unique_ptr<rpc::Service> rpc_service;  // none where this is no broker
    transport::Reflection reflection{{"moldau.broker.v1.Broker"}};
    std::unique_ptr<ClusterMember> member;
    std::unique_ptr<ControllerLink> link;
    std::unique_ptr<Registration> registration;
    std::unique_ptr<FreezeRecovery> freeze_recovery;  // null: there is no watchdog
    std::unique_ptr<NodeReporter> node_reporter;
    std::unique_ptr<Tiers> tiers;
    std::unique_ptr<io::Shards> shards;
    std::unique_ptr<replication::Partitions> partitions;
    std::vector<std::unique_ptr<IsrChanges>> isr_changes;
    std::unique_ptr<groups::Coordinators> groups;
    std::unique_ptr<ProducerIds> producer_ids;
    std::unique_ptr<rpc::Forwarder> forwarder;
    std::unique_ptr<TransactionLinks> transaction_links;
    std::unique_ptr<TransactionsOutside> transactions_outside;
    std::unique_ptr<transactions::Coordinators> transactions;
    std::unique_ptr<ShareStateLinks> share_state;
    std::unique_ptr<MetadataFollower> follower;
    std::shared_ptr<LoadReporter> load_reporter;
    std::unique_ptr<Health> health;
    ClientSymptoms client_symptoms;
    std::string memory_message;  // what check_memory() has last found
    std::unique_ptr<Services> services;
    std::unique_ptr<rpc::ShareEnvironment> share_environment;
    std::unique_ptr<share::Leaders> share_leaders;
    std::unique_ptr<ShareDrainGate> share_drain_gate;  // on the home shard
    std::unique_ptr<schemas::TopicLog> registry_log;
    std::unique_ptr<schemas::Service> registry;
    std::unique_ptr<SchemaValidator> schema_validator;
    std::unique_ptr<io::Shards> request_thread;
    std::unique_ptr<FairWorker> request_worker;
    std::unique_ptr<AimedFaults> aimed_faults;             // null without local.faults.file
    std::unique_ptr<schemas::Listener> registry_listener;  // null: none is configured
    std::unique_ptr<linking::Links> cluster_links;
    std::unique_ptr<Backups> backups;
    std::unique_ptr<Connections> connections;
    std::unique_ptr<KafkaClient> console_client;
    std::unique_ptr<LostLeaders> lost_leaders;
    std::unique_ptr<rpc::Donors> donors;
    std::unique_ptr<rpc::AuditWriter> audit_writer;  // null: audit.enable is off
    std::vector<std::unique_ptr<io::Listener>> listeners;
    bool stopped = false;

  private:
    base::Status open_member();
    base::Status recover_from_freezes(io::Watchdog&);
    base::Status open_broker(BucketSetup);
    void close_ports_while_blocked();
    void open_coordinators();
    void open_share_leaders();
    void open_registry();
    base::Status open_backups();
    void open_request_worker();
    void stop_registry();
    void connect_replicas();
    void disconnect_replicas();
    base::Status wait_for_cluster();
    base::Result<int64_t> register_broker();
    base::Status keep_orphans(int64_t broker_epoch);
    base::Status catch_up_to(int64_t index, const char* what);
    base::Result<int64_t> enter_service();
    base::Status stop_broker();
    /// Of the Kafka listeners.
    std::vector<uint16_t> ports() const;
    /// On the home shard, once this node is open.
    std::vector<kafka::Degradation> collect_degradations();
    std::optional<kafka::Degradation> check_memory();
    io::Shard& home() { return member->home(); }
    /// Waits for `ready`, which is asked on the home shard; tells what for. kCancelled.
    base::Status wait_until(const char* what, const std::function<bool()>& ready);

    int64_t previous_epoch_ = -1;
    bool replicates_ = false;                // on the home shard
    AwaitedElections* elections_ = nullptr;  // of the follower; on the home shard
};

}  // namespace broker
