#include "broker/settings.h"

#include <filesystem>
#include <map>

#include "common/base/options.h"
#include "common/config/group_settings.h"
#include "common/config/view.h"
#include "common/io/host.h"

namespace broker {

namespace {

groups::Config group_config(const config::ConfigView& view) {
    const auto int32 = [&](const char* option) {
        return static_cast<int32_t>(view.broker_int(option));
    };
    groups::Config out;
    out.min_session_timeout_ms = int32("group.min.session.timeout.ms");
    out.max_session_timeout_ms = int32("group.max.session.timeout.ms");
    out.initial_rebalance_delay_ms = int32("group.initial.rebalance.delay.ms");
    out.max_size = int32("group.max.size");
    out.retention_ms = view.broker_int("offsets.retention.minutes") * 60'000;
    out.retention_check_ms = view.broker_int("offsets.retention.check.interval.ms");
    out.metadata_max_bytes = int32("offset.metadata.max.bytes");
    out.commit_timeout_ms = int32("offsets.commit.timeout.ms");
    return out;
}

transactions::Config transaction_config(const config::ConfigView& view) {
    transactions::Config out;
    out.max_timeout_ms = static_cast<int32_t>(view.broker_int("transaction.max.timeout.ms"));
    out.expiration_ms = view.broker_int("transactional.id.expiration.ms");
    out.timeout_check_ms =
        view.broker_int("transaction.abort.timed.out.transaction.cleanup.interval.ms");
    out.expiration_check_ms =
        view.broker_int("transaction.remove.expired.transaction.cleanup.interval.ms");
    return out;
}

share::state::Config share_coordinator_config(const config::ConfigView& view) {
    share::state::Config out;
    out.updates_per_snapshot = static_cast<int32_t>(
        view.broker_int("share.coordinator.snapshot.update.records.per.snapshot"));
    out.cold_snapshot_interval_ms =
        view.broker_int("share.coordinator.cold.partition.snapshot.interval.ms");
    out.prune_interval_ms = view.broker_int("share.coordinator.state.topic.prune.interval.ms");
    out.write_timeout_ms = view.broker_int("share.coordinator.write.timeout.ms");
    return out;
}

ClusterSettings cluster_settings(const config::ServerProperties& properties,
                                 const config::ConfigView& view) {
    ClusterSettings out;
    out.broker = properties.broker;
    out.controller = properties.controller;
    if (const auto& own = properties.controller_listener) {
        out.listen = io::host_port(own->host.empty() ? "::" : own->host, own->port);
        out.listener = own->name;
        out.protocol = own->protocol;
        out.address =
            io::host_port(own->advertised_host.empty() ? io::host_name() : own->advertised_host,
                          own->advertised_port);
    }
    for (const auto& voter : properties.voters) {
        out.voters.push_back({base::BrokerId{voter.id}, io::host_port(voter.host, voter.port)});
        if (voter.id == view.broker_int("node.id")) out.address = out.voters.back().address;
    }
    out.heartbeat = std::chrono::milliseconds(view.broker_int("broker.heartbeat.interval.ms"));
    out.session = std::chrono::milliseconds(view.broker_int("broker.session.timeout.ms"));
    out.stall = std::chrono::milliseconds(view.broker_int("broker.disk.stall.timeout.ms"));
    out.slow_threshold = std::chrono::milliseconds(view.broker_int("replica.slow.threshold.ms"));
    out.fault_file = view.broker_string("local.faults.file");
    return out;
}

storage::SyncMethod sync_method_of(const std::string& name) {
    if (name == "filesystem") return storage::SyncMethod::filesystem;
    return name == "journal" ? storage::SyncMethod::journal : storage::SyncMethod::partition;
}

std::optional<HttpSettings> http_settings(const config::ServerProperties& properties,
                                          const config::ConfigView& view) {
    const auto& at = properties.http_listener;
    if (!at) return std::nullopt;
    return HttpSettings{
        .host = at->host,
        .port = at->port,
        .by_default = !view.broker_set("http.listener"),
        .ready_patience = std::chrono::milliseconds(view.broker_int("ready.timeout.ms")),
        .protocol = at->protocol,
        .open_metrics = view.broker_bool("http.metrics.open")};
}

std::optional<RegistryListenerSettings> registry_listener_settings(
    const config::ServerProperties& properties, const config::ConfigView& view) {
    const auto& at = properties.registry_listener;
    if (!at || properties.listeners.empty()) return std::nullopt;
    return RegistryListenerSettings{
        .host = at->host,
        .port = at->port,
        .protocol = at->protocol,
        .max_connections = static_cast<size_t>(view.broker_int("schema.registry.max.connections"))};
}

std::optional<rights::Authorizer::Settings> authorizer_settings(const config::ConfigView& view) {
    if (view.broker_string("authorizer.class.name").empty()) return std::nullopt;
    return rights::Authorizer::Settings{
        .super_users = *rights::super_users(view.broker_string("super.users")),
        .allow_if_no_acl = view.broker_bool("allow.everyone.if.no.acl.found")};
}

/// One spelling for all paths of a directory, which need not exist yet.
std::filesystem::path resolved_directory(const std::string& dir) {
    std::error_code error;
    const auto path =
        std::filesystem::weakly_canonical(std::filesystem::absolute(dir, error), error);
    return (error ? std::filesystem::path(dir).lexically_normal() : path) / "";
}

}  // namespace

base::Status check_settings(const Settings& settings) {
    if (settings.log_dirs.empty()) return base::invalid("log.dirs names no directory");
    std::map<std::filesystem::path, std::string> seen;
    for (const auto& dir : settings.log_dirs) {
        const auto [first, is_new] = seen.emplace(resolved_directory(dir), dir);
        if (!is_new)
            return base::invalid("log.dirs names one directory twice: " + first->second + " and " +
                                 dir);
    }
    return base::ok();
}

bool registry_requires_login(const Settings& settings) {
    return settings.authorizer || std::ranges::any_of(settings.listeners, [](const auto& listener) {
               return config::uses_sasl(listener.protocol);
           });
}

Settings settings_from(const config::ServerProperties& properties, config::Configs defaults) {
    Settings out;
    out.static_configs = properties.configs();
    out.static_configs.merge(defaults);
    const config::ConfigView view(out.static_configs);
    const auto count = [&](const char* option) {
        return static_cast<size_t>(view.broker_int(option));
    };
    out.id = base::BrokerId{static_cast<int32_t>(view.broker_int("node.id"))};
    if (view.broker_set("cluster.id")) out.cluster_id = view.broker_string("cluster.id");
    if (auto rack = view.broker_string("broker.rack"); !rack.empty()) out.rack = std::move(rack);
    out.selects_replicas_by_rack =
        view.broker_string("replica.selector.class").ends_with("RackAwareReplicaSelector");
    out.cluster = cluster_settings(properties, view);
    for (const auto& l : properties.listeners)
        out.listeners.push_back(
            {.name = l.name,
             .host = l.host,
             .port = l.port,
             .advertised_host = l.advertised_host.empty() ? io::host_name() : l.advertised_host,
             .advertised_port = l.advertised_port,
             .protocol = l.protocol});
    out.single_endpoint = !view.broker_string("single.endpoint").empty();
    out.differences = config::Differences(view.broker_list("disabled.differences"));
    out.librdkafka_names = view.broker_list("librdkafka.software.names");
    out.http = http_settings(properties, view);
    out.registry_listener = registry_listener_settings(properties, view);
    out.registry_topic = view.broker_string("schema.registry.topic");
    out.log_dirs = view.broker_list("log.dirs");
    if (view.broker_set("metadata.log.dir"))
        out.metadata_dir = view.broker_string("metadata.log.dir");
    else if (!out.log_dirs.empty()) out.metadata_dir = out.log_dirs.front();
    out.storage_reserve_bytes = count("storage.reserve.bytes");
    out.sync_method = sync_method_of(view.broker_string("log.sync.method"));
    out.retention_check =
        std::chrono::milliseconds(view.broker_int("log.retention.check.interval.ms"));
    out.scrub.bytes_per_s = view.broker_int("log.scrub.bytes.per.second");
    out.scrub.interval = std::chrono::milliseconds(view.broker_int("log.scrub.interval.ms"));
    out.shards = count("num.network.threads");
    out.blocking_threads = count("num.io.threads");
    out.max_request_bytes = static_cast<uint32_t>(view.broker_int("socket.request.max.bytes"));
    out.request_memory_bytes = count("queued.max.request.bytes");
    out.max_connections = count("max.connections");
    out.idle_limit = std::chrono::milliseconds(view.broker_int("connections.max.idle.ms"));
    out.frame_limit = std::chrono::milliseconds(view.broker_int("request.frame.timeout.ms"));
    // A session is kept by one broker, and who can't choose whom to ask would not find it again.
    out.fetch_sessions =
        out.single_endpoint ? 0 : count("max.incremental.fetch.session.cache.slots");
    out.fetch_max_bytes = static_cast<uint32_t>(view.broker_int("fetch.max.bytes"));
    out.auto_create_topics = view.broker_bool("auto.create.topics.enable");
    const auto protocols = view.broker("group.coordinator.rebalance.protocols").value.value_or("");
    out.consumer_protocol = config::lists_protocol(protocols, "consumer");
    out.streams_protocol = config::lists_protocol(protocols, "streams");
    out.groups = group_config(view);
    out.groups.short_heartbeat_intervals =
        out.differences.applies(config::Difference::heartbeat_intervals);
    out.transactions = transaction_config(view);
    if (!out.differences.applies(config::Difference::wait_for_coordinator))
        out.transactions.load_timeout_ms = out.transactions.busy_timeout_ms = 0;
    out.share_coordinator = share_coordinator_config(view);
    out.authorizer = authorizer_settings(view);
    out.quota_windows = {.count = static_cast<int>(view.broker_int("quota.window.num")),
                         .ms = view.broker_int("quota.window.size.seconds") * 1000};
    out.initial_users_file = view.broker_string("initial.users.file");
    return out;
}

}  // namespace broker
