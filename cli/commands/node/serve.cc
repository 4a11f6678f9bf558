#include <spdlog/spdlog.h>

#include <algorithm>
#include <cctype>
#include <cstdio>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "broker/exposure.h"
#include "broker/memory_limit.h"
#include "broker/node/node.h"
#include "broker/settings.h"
#include "cli/commands/common/options.h"
#include "cli/node/configuration.h"
#include "cli/node/logging.h"
#include "cli/node/service_manager.h"
#include "cli/terminal/command.h"
#include "cli/terminal/signals.h"
#include "common/config/listener_options.h"
#include "common/io/descriptors.h"
#include "common/io/heap.h"
#include "common/io/host.h"
#include "common/io/watchdog.h"
#include "storage/open_files.h"
#include "storage/producer_budget.h"

namespace cli {
namespace {

struct Serve {
    Configuration configuration;
    std::string log_level = "info";

    base::Status run() const;
};

void tell_manager(const std::string& state) {
    if (const auto told = tell_service_manager(state); !told.ok())
        spdlog::warn("{}", base::message(told));
}

/// Raises the limit of descriptors, and says what it allows of the connections that are wanted.
base::Status raise_open_files(size_t wanted) {
    constexpr uint64_t minimum = 64, enough = 10'000;
    const uint64_t limit = io::raise_descriptor_limit();
    const size_t most = io::connections_within(wanted, limit);
    spdlog::info("at most {} files and connections may be open at once, {} of them connections",
                 limit, most);
    if (limit < enough)
        spdlog::warn(
            "the limit of open files, {}, is low: each replica takes two descriptors, and each "
            "connection one; without a free one they are refused. Raise it to {} or more (ulimit "
            "-Hn, LimitNOFILE= of systemd, --ulimit nofile= of containers). `moldau cluster "
            "check` computes the minimum for this broker's replicas",
            limit, 10 * enough);
    if (most < wanted)
        spdlog::warn("max.connections is {} instead of {}: half of that limit is kept for files",
                     most, wanted);
    if (limit >= minimum) return base::ok();
    return base::precondition("a node can't start with a limit of " + std::to_string(limit) +
                              " open files");
}

void warn_of_single_endpoint(const broker::Settings& settings) {
    if (!settings.single_endpoint || settings.listeners.empty()) return;
    if (settings.listeners.size() > 1)
        spdlog::warn("single.endpoint is advertised to the clients of all {} listeners",
                     settings.listeners.size());
    const std::string& host = settings.listeners.front().advertised_host;
    if (std::ranges::none_of(host, [](unsigned char c) { return std::isalpha(c) != 0; }))
        spdlog::warn(
            "single.endpoint names the address {} instead of a host: clients that use librdkafka "
            "before 2.10, as kcat does, take all brokers for one then and find no leaders. Give it "
            "a name, as localhost or one of your DNS",
            host);
}

void warn_of_rack(const broker::Settings& settings) {
    const bool wanted =
        settings.selects_replicas_by_rack || settings.static_configs.contains("broker.rack");
    if (!wanted || settings.rack) return;
    spdlog::warn(
        "broker.rack is empty: replicas are not spread over racks, and consumers fetch from "
        "leaders only. Before version 1.35, Kubernetes copies a node's zone to its pods only with "
        "the feature gate PodTopologyLabelsAdmission");
}

/// gRPC speaks TLS by its own choice, and offers no other.
void warn_of_grpc(const broker::Settings& settings) {
    const auto& cluster = settings.cluster;
    if (cluster.listen.empty() || !(config::accepts_tls_and_plaintext(settings.static_configs) ||
                                    config::uses_tls(cluster.protocol)))
        return;
    const config::ListenerView options(settings.static_configs, cluster.listener);
    for (const char* option : {"ssl.enabled.protocols", "ssl.cipher.suites"})
        if (options.get(option))
            spdlog::warn(
                "{} has no effect on the controller listener, which speaks TLS 1.2 and 1.3 with "
                "the cipher suites of gRPC",
                option);
}

/// Kafka replicates over the inter-broker listener, so its configurations often leave the
/// controller listener open.
void warn_of_open_replication(const broker::Settings& settings) {
    const auto& cluster = settings.cluster;
    if (cluster.listen.empty() || config::uses_tls(cluster.protocol)) return;
    const config::ListenerView options(settings.static_configs, "");
    const auto name = absl::AsciiStrToUpper(options.get("inter.broker.listener.name").value_or(""));
    const bool secured =
        options.get("security.inter.broker.protocol").value_or("PLAINTEXT") != "PLAINTEXT" ||
        std::ranges::any_of(settings.listeners, [&](const auto& l) {
            return l.name == name && l.protocol != config::Protocol::plaintext;
        });
    if (!secured) return;
    spdlog::warn(
        "the inter-broker listener is secured, but brokers replicate over the controller listener, "
        "which is PLAINTEXT: set {}:SSL in listener.security.protocol.map",
        cluster.listener);
}

void warn_of_no_watchdog(const std::string& cause) {
    spdlog::warn("no watchdog, so clients wait for their timeouts if this process freezes: {}",
                 cause);
}

/// Null if this node has no controller listener, or the system does not support one.
std::unique_ptr<io::Watchdog> start_watchdog(const broker::Settings& settings) {
    // Closing loses the requests that wait in the sockets, so a short pause is ridden out. From
    // half a session on, librdkafka would need a second longer to find the next leader.
    const auto port = io::port_of(settings.cluster.listen);
    if (!port || !settings.differences.applies(config::Difference::close_when_frozen))
        return nullptr;
    auto watchdog =
        io::Watchdog::start({.timeout = settings.cluster.session * 2 / 5, .peer_port = *port});
    if (watchdog.ok()) return *std::move(watchdog);
    warn_of_no_watchdog(base::message(watchdog.status()));
    return nullptr;
}

broker::Settings settings_within_memory_limit(const config::ServerProperties& properties) {
    const auto limit = io::memory_limit();
    if (!limit) return broker::settings_from(properties);
    auto defaults = broker::defaults_for_memory_limit(*limit, properties.configs());
    for (const auto& [option, value] : defaults)
        spdlog::info("{}={}, to fit the memory limit of {} MiB", option, value, *limit >> 20);
    broker::Settings settings = broker::settings_from(properties, std::move(defaults));
    settings.memory_limit_bytes = *limit;
    storage::ProducerBudget::of_process().reset(broker::producer_bytes_for_memory_limit(*limit));
    for (const std::string& option :
         broker::options_beyond_memory_limit(*limit, properties.configs()))
        spdlog::warn(
            "{} is too large for the memory limit of {} MiB, so clients can get this node killed. "
            "Remove it, or raise the limit",
            option, *limit >> 20);
    return settings;
}

base::Status Serve::run() const {
    ignore_closed_pipes();
    log_to_stderr(log_level);
    ASSIGN_OR_RETURN(const auto properties, configuration.read());
    if (configuration.file.empty())
        spdlog::info("no --config: this node is configured by environment variables alone");
    for (const auto& ignored : properties.ignored)
        spdlog::info("{}: {} is ignored: {}", ignored.from, ignored.key, ignored.why);
    for (const auto& limit : properties.unenforced)
        spdlog::warn("{}: {} is not enforced: {}", limit.from, limit.key, limit.why);
    const broker::Settings settings = settings_within_memory_limit(properties);
    broker::restrict_new_files(settings);
    RETURN_IF_ERROR(raise_open_files(settings.max_connections));
    storage::OpenFiles::of_process().set_descriptor_limit(io::descriptor_limit());
    warn_of_single_endpoint(settings);
    warn_of_rack(settings);
    warn_of_grpc(settings);
    warn_of_open_replication(settings);
    // Both before the node starts its threads.
    Signals signals;
    const auto watchdog = start_watchdog(settings);
    std::optional<int> signal;
    const auto stopping = [&] {
        if (!signal) signal = signals.wait(std::chrono::milliseconds(0));
        return signal.has_value();
    };
    io::limit_free_heap();
    auto started = broker::Node::start(settings, stopping, watchdog.get());
    if (absl::IsCancelled(started.status())) {
        spdlog::info("{} (signal {})", base::message(started.status()), *signal);
        return base::ok();
    }
    ASSIGN_OR_RETURN(const auto node, std::move(started));
    io::return_free_heap();  // what opening the logs has needed
    const std::string addresses =
        settings.cluster.broker ? absl::StrJoin(node->addresses(), ",") : settings.cluster.address;
    std::printf("ready: node %d of cluster %s serves on %s\n", settings.id.value,
                node->cluster_id().c_str(), addresses.c_str());
    std::fflush(stdout);
    tell_manager("READY=1\nSTATUS=serves on " + addresses);
    while (!signal) {
        if (watchdog && watchdog->reap())
            warn_of_no_watchdog("it was killed; restart this node to get a new one");
        signal = signals.wait(std::chrono::seconds(1));
    }
    spdlog::info("stopping after signal {}", *signal);
    tell_manager("STOPPING=1");
    RETURN_IF_ERROR(node->stop());
    spdlog::info("stopped");
    return base::ok();
}

}  // namespace

void add_serve(CLI::App& app, Chosen& chosen) {
    auto [command, serve] =
        add_command<Serve>(app, chosen, "serve", "Run one node in the foreground");
    add_configuration_options(*command, serve->configuration);
    command
        ->add_option("--log-level", serve->log_level,
                     "Least severity that is logged, to standard error")
        ->check(CLI::IsMember({"trace", "debug", "info", "warning", "error", "critical", "off"}))
        ->capture_default_str();
}

}  // namespace cli
