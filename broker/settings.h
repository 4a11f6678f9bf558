#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/config/differences.h"
#include "common/config/protocol.h"
#include "common/config/server_properties.h"
#include "common/metadata/image.h"
#include "common/security/rights/authorizer.h"
#include "common/security/rights/usage.h"
#include "replication/scrub_options.h"
#include "services/groups/config.h"
#include "services/share/state/config.h"
#include "services/transactions/config.h"
#include "storage/shared_sync.h"

namespace broker {

/// One address to listen on, and the one that clients are told.
struct ListenerSettings {
    std::string name = "PLAINTEXT";
    std::string host;  // to bind; empty: all interfaces
    uint16_t port = 9092;
    std::string advertised_host = "localhost";
    uint16_t advertised_port = 9092;
    config::Protocol protocol = config::Protocol::plaintext;
};

/// One controller of the cluster.
struct VoterSettings {
    base::BrokerId id;
    std::string address;  // HOST:PORT, an IPv6 host in brackets
};

/// Where health and metrics are served.
struct HttpSettings {
    static constexpr char kListener[] = "HTTP";  // its name in listener.name.http.ssl...
    std::string host;                            // to bind; empty: all interfaces
    uint16_t port = 9644;
    bool by_default = false;                                  // nobody has asked for this address
    std::chrono::milliseconds ready_patience{600'000};        // ready.timeout.ms
    config::Protocol protocol = config::Protocol::plaintext;  // or ssl: https://
    bool open_metrics = true;                                 // http.metrics.open
};

/// Where the schema registry's REST API is served.
struct RegistryListenerSettings {
    static constexpr char kListener[] = "SCHEMA_REGISTRY";
    std::string host;  // to bind; empty: all interfaces
    uint16_t port = 8081;
    config::Protocol protocol = config::Protocol::plaintext;  // or ssl: https://
    size_t max_connections = 1024;                            // schema.registry.max.connections
};

/// How this node takes part in the cluster.
struct ClusterSettings {
    bool broker = true;                 // process.roles; one of the two at least
    bool controller = true;             // process.roles
    std::vector<VoterSettings> voters;  // controller.quorum.voters; empty: a cluster of this alone
    /// HOST:PORT of the controller listener to bind; [::] for all interfaces. Empty: there is none,
    /// in a cluster of one that nobody joins.
    std::string listen;
    /// HOST:PORT where others reach it: its entry in the voters, or else the advertised controller
    /// listener. Empty where `listen` is and there are no voters.
    std::string address;
    std::string listener = "CONTROLLER";                      // its name
    config::Protocol protocol = config::Protocol::plaintext;  // or ssl
    std::chrono::milliseconds heartbeat{500};                 // broker.heartbeat.interval.ms
    std::chrono::milliseconds session{3000};                  // broker.session.timeout.ms
    std::chrono::milliseconds stall{3000};                    // broker.disk.stall.timeout.ms
    std::chrono::milliseconds slow_threshold{500};            // replica.slow.threshold.ms
    std::string fault_file;                                   // local.faults.file
};

/// The static configuration of one broker, as plain values. Made from server.properties by
/// settings_from(); each field names its option.
struct Settings {
    base::BrokerId id{0};                   // node.id
    std::string cluster_id;                 // empty: drawn at the first start
    std::optional<std::string> rack;        // broker.rack
    bool selects_replicas_by_rack = false;  // replica.selector.class
    ClusterSettings cluster;
    std::vector<ListenerSettings> listeners;  // for clients; none where it is no broker
    /// Clients know one address for all brokers, which the listeners advertise (single.endpoint):
    /// any of them takes every request, and passes on what others must answer.
    bool single_endpoint = false;
    config::Differences differences;            // disabled.differences
    std::vector<std::string> librdkafka_names;  // librdkafka.software.names
    std::optional<HttpSettings> http;           // http.listener; nothing: not served
    /// schema.registry.listener; nullopt if it is empty, or if this node is not a broker.
    std::optional<RegistryListenerSettings> registry_listener;
    std::string registry_topic = "_schemas";  // schema.registry.topic
    std::vector<std::string> log_dirs;        // log.dirs
    std::string metadata_dir;                 // metadata.log.dir; the first log dir by default
    uint64_t storage_reserve_bytes = 0;       // storage.reserve.bytes
    /// log.sync.method
    storage::SyncMethod sync_method = storage::SyncMethod::partition;
    replication::ScrubOptions scrub;  // log.scrub.bytes.per.second, log.scrub.interval.ms
    std::chrono::milliseconds retention_check{300'000};  // log.retention.check.interval.ms
    size_t shards = 0;                              // num.network.threads; 0: one for each core
    size_t blocking_threads = 4;                    // num.io.threads
    uint32_t max_request_bytes = 100u << 20;        // socket.request.max.bytes
    size_t request_memory_bytes = 512u << 20;       // queued.max.request.bytes
    uint64_t memory_limit_bytes = 0;                // of its container or unit; 0: none
    size_t max_connections = 10'000;                // max.connections at start
    std::chrono::milliseconds idle_limit{600'000};  // connections.max.idle.ms
    std::chrono::milliseconds frame_limit{30'000};  // request.frame.timeout.ms
    size_t fetch_sessions = 1000;  // max.incremental.fetch.session.cache.slots, for each shard
    uint32_t fetch_max_bytes = 55u << 20;  // fetch.max.bytes
    bool auto_create_topics = true;        // auto.create.topics.enable
    bool consumer_protocol = true;         // group.coordinator.rebalance.protocols
    bool streams_protocol = true;
    groups::Config groups;
    transactions::Config transactions;
    share::state::Config share_coordinator;
    /// authorizer.class.name, super.users, allow.everyone.if.no.acl.found; nothing: everybody may
    /// do everything.
    std::optional<rights::Authorizer::Settings> authorizer;
    rights::Windows quota_windows;   // quota.window.num, quota.window.size.seconds
    std::string initial_users_file;  // empty: there are none
    config::Configs static_configs;  // all that was set in file, environment and command line
};

/// Whether the schema registry's clients must log in: the broker has an authorizer, or a listener
/// with SASL.
bool registry_requires_login(const Settings&);

/// kInvalidArgument if this version can't run a node as it is told to.
base::Status check_settings(const Settings&);

/// The settings of a checked configuration.
/// `defaults` apply to the options that the properties don't set.
Settings settings_from(const config::ServerProperties&, config::Configs defaults = {});

}  // namespace broker
