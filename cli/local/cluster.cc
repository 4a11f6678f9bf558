#include "cli/local/cluster.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/quorum.h"
#include "cli/local/bucket.h"
#include "cli/local/faults.h"
#include "cli/local/faulty_disk.h"
#include "cli/local/port.h"
#include "cli/local/properties.h"
#include "cli/local/security.h"
#include "cli/local/subprocess.h"
#include "cli/local/variables.h"
#include "cli/node/configuration.h"
#include "cli/terminal/output.h"
#include "common/base/file.h"
#include "controller/raft/configuration.h"

namespace cli::local {
namespace {

std::string label_of(const BrokerFolder& folder) { return "broker " + std::to_string(folder.id()); }

std::string address(uint16_t port) { return "127.0.0.1:" + std::to_string(port); }

std::string listening_address(const LaunchSettings& settings, uint16_t port) {
    return absl::StrCat(settings.listening_host(), ":", port);
}

/// A port that far above another one, or below.
uint16_t port_beside(uint16_t port, uint16_t apart) {
    // From here on the kernel gives ports to connections: net.ipv4.ip_local_port_range.
    constexpr uint16_t first_of_connections = 32'768;
    return static_cast<uint16_t>(port < first_of_connections - apart ? port + apart : port - apart);
}

/// The default ports of the REST Proxy, Kafka Connect and ksqlDB, which run beside a cluster.
bool is_reserved_for_tools(int port) { return port == 8082 || port == 8083 || port == 8088; }

/// `first`, or that plus a multiple of 100; 0 if all are taken.
uint16_t registry_port_from(int first) {
    constexpr int step = 100, tries = 10;
    for (int port = first; port < first + tries * step && port <= UINT16_MAX; port += step)
        if (!is_reserved_for_tools(port) && port_is_free(static_cast<uint16_t>(port)).ok())
            return static_cast<uint16_t>(port);
    return 0;
}

/// The value that `--set` gives the option, or else `fallback`.
std::string overridden(const LaunchSettings& settings, const std::string& option,
                       std::string fallback) {
    for (const std::string& one : settings.set)
        if (one.starts_with(option + "=")) fallback = one.substr(option.size() + 1);
    return fallback;
}

base::Result<Access> access_to(const Member& member) {
    return Security(member.folder.cluster_path()).access();
}

/// Whether it serves, and tells clients of all brokers that are expected.
bool answers(const Member& member, const Access& access, const std::vector<int32_t>& expected) {
    constexpr std::chrono::seconds patience{1};
    auto client = KafkaClient::connect(address(member.settings.port), access,
                                       std::chrono::steady_clock::now() + patience);
    if (!client.ok()) return false;
    const auto metadata = client->metadata(std::vector<std::string>{});
    return metadata.ok() && std::ranges::all_of(expected, [&](int32_t id) {
               return std::ranges::find(
                          metadata->brokers, id,
                          &kafka::MetadataResponse::MetadataResponseBroker::node_id) !=
                      metadata->brokers.end();
           });
}

std::string end_of_log(const Started& started) {
    constexpr size_t lines = 15;
    const BrokerFolder& folder = started.member.folder;
    return ". The end of " + folder.log_path() + ":" + folder.log_tail(started.log_from, lines);
}

base::Status ended(const Started& started) {
    const std::string what =
        label_of(started.member.folder) + " ended before it served" + end_of_log(started);
    const bool refused = exit_code_of_child(started.process) == static_cast<int>(Exit::usage);
    return refused ? base::invalid(what) : base::internal(what);
}

base::Status not_serving(const Started& started) {
    const std::string faults = faults_affecting(started.member.folder);
    return absl::DeadlineExceededError(label_of(started.member.folder) + " does not serve yet" +
                                       (faults.empty() ? "" : ": " + faults) + end_of_log(started));
}

base::Status already_running(const BrokerFolder& folder, const Process& process) {
    std::string text =
        label_of(folder) + " runs already, as process " + std::to_string(process.pid);
    if (look(process).value_or(Look{}).paused)
        text += "\nIt is paused: moldau " +
                local_command("resume " + std::to_string(folder.id()), folder.cluster_path());
    return base::already_exists(text);
}

std::vector<std::string> addresses(const Member& member, const std::string& voters, bool secured) {
    const LaunchSettings& settings = member.settings;
    const std::string protocol = secured ? "SASL_SSL://" : "PLAINTEXT://";
    std::string all = protocol + listening_address(settings, settings.port);
    if (member.settings.controller_port != 0)
        all += ",CONTROLLER://" + address(member.settings.controller_port);
    std::vector<std::string> out{"listeners=" + all,
                                 "http.listener=" + address(http_port(member.settings.port))};
    // The user may have put a proxy in front of this broker.
    const std::string properties = base::read_file(member.folder.properties_path()).value_or("");
    if (property_value(properties, "advertised.listeners").empty())
        out.push_back("advertised.listeners=" + protocol +
                      (settings.host.empty() ? address(settings.port) : settings.client_address()));
    if (const std::string registry = registry_address(member); !registry.empty())
        out.push_back("schema.registry.listener=" + registry);
    if (!voters.empty()) out.push_back("controller.quorum.voters=" + voters);
    out.push_back("local.faults.file=" + Faults(member.folder.cluster_path()).path());
    return out;
}

base::Status preload_shims(const Member& member, std::vector<std::string>& environment) {
    std::vector<std::string> kinds = member.shims, paths;
    if (member.settings.disk_faults) {
        kinds.insert(kinds.begin(), "disk");
        ASSIGN_OR_RETURN(const auto variables, FaultyDisk(member.folder).prepare());
        environment.insert(environment.end(), variables.begin(), variables.end());
    }
    for (const std::string& kind : kinds) {
        ASSIGN_OR_RETURN(paths.emplace_back(), find_shim(kind));
    }
    if (!paths.empty()) environment.push_back("LD_PRELOAD=" + absl::StrJoin(paths, ":"));
    return base::ok();
}

}  // namespace

std::vector<Member> members(const std::vector<BrokerFolder>& folders) {
    std::vector<Member> out;
    for (const BrokerFolder& folder : folders)
        if (auto settings = folder.settings(); settings.ok())
            out.push_back({folder, *std::move(settings)});
    return out;
}

base::Result<Member> next_member(const std::vector<Member>& all) {
    const Member& last = all.back();
    constexpr size_t max_nodes = raft::Configuration::kMostMembers;
    if (all.size() >= max_nodes)
        return base::precondition("a cluster has at most " + std::to_string(max_nodes) + " nodes");
    if (last.settings.controller_port == 0)
        return base::precondition(
            "this cluster was started without controller listeners, so no broker can join it\nStop "
            "it and start it again first.");
    if (last.settings.port == UINT16_MAX)
        return base::precondition("there is no port above that of " + label_of(last.folder));
    const auto port = static_cast<uint16_t>(last.settings.port + 1);
    LaunchSettings settings{.port = port,
                            .controller_port = controller_port(port),
                            .set = all.front().settings.set,
                            .controller = false,
                            .registry_port = last.settings.registry_port,
                            .host = all.front().settings.host,
                            .disk_faults = all.front().settings.disk_faults};
    if (const uint16_t before = settings.registry_port.value_or(0); before != 0)
        settings.registry_port = registry_port_from(before + 1);
    return Member{BrokerFolder(last.folder.cluster_path(), last.folder.id() + 1),
                  std::move(settings)};
}

base::Result<Common> client_options(const std::vector<Member>& all, Common common) {
    std::vector<std::string> live, paused;
    for (const Member& member : all)
        if (const auto process = member.folder.process())
            (look(*process).value_or(Look{}).paused ? paused : live)
                .push_back(address(member.settings.port));
    live.insert(live.end(), paused.begin(), paused.end());
    if (live.empty())
        return base::precondition(
            "the cluster does not run\nTo start it: moldau " +
            (all.empty() ? "local start" : local_command("start", all[0].folder.cluster_path())));
    common.bootstrap = absl::StrJoin(live, ",");
    const Security security(all.front().folder.cluster_path());
    common.command_config = security.is_enabled() ? security.client_path() : "";
    return common;
}

std::string voters(const std::vector<Member>& all) {
    std::string out;
    if (all.size() < 2) return out;
    for (const Member& m : all)
        if (m.settings.controller && m.settings.controller_port != 0)
            out += (out.empty() ? "" : ",") + std::to_string(m.folder.id()) + "@" +
                   address(m.settings.controller_port);
    return out;
}

uint16_t controller_port(uint16_t kafka_port) { return port_beside(kafka_port, 10'000); }

uint16_t http_port(uint16_t kafka_port) { return port_beside(kafka_port, 9644 - 9092); }

uint16_t usual_registry_port(uint16_t kafka_port) {
    constexpr int apart = 9092 - 8081, first_unprivileged = 1024;
    return static_cast<uint16_t>(kafka_port - apart >= first_unprivileged ? kafka_port - apart
                                                                          : kafka_port + apart);
}

void set_kafka_port(LaunchSettings& settings, uint16_t port) {
    if (settings.port == port) return;
    settings.port = port;
    settings.controller_port = controller_port(port);
    if (settings.registry_port != 0) settings.registry_port.reset();
}

std::string http_address(const LaunchSettings& settings) {
    return overridden(settings, "http.listener", address(http_port(settings.port)));
}

uint16_t free_registry_port(const LaunchSettings& settings) {
    if (const auto last = settings.registry_port; last && (*last == 0 || port_is_free(*last).ok()))
        return *last;
    return registry_port_from(usual_registry_port(settings.port));
}

std::string registry_address(const Member& member) {
    const uint16_t port = member.settings.registry_port.value_or(0);
    const std::string scheme =
        Security(member.folder.cluster_path()).is_enabled() ? "https://" : "";
    return overridden(member.settings, "schema.registry.listener",
                      port == 0 ? "" : scheme + listening_address(member.settings, port));
}

std::string local_url(std::string address, const std::string& host) {
    if (address.empty()) return address;
    if (address.find("://") == std::string::npos) address.insert(0, "http://");
    const std::string any = "//" + host + ":";
    return absl::StrReplaceAll(
        address, {{"//:", any}, {"//0.0.0.0:", any}, {"//127.0.0.1:", "//localhost:"}});
}

std::string registry_url(const Member& member) {
    return local_url(registry_address(member), member.settings.client_host());
}

base::Status check_not_relocated(const std::vector<BrokerFolder>& folders) {
    if (std::ranges::none_of(folders, is_relocated)) return base::ok();
    const std::string& path = folders.front().cluster_path();
    return base::precondition(
        path + " was moved or copied, so all its brokers must start together\nRun: moldau " +
        local_command("stop", path) + " && moldau " + local_command("start", path));
}

base::Status can_start(const std::vector<Member>& starting) {
    for (const Member& m : starting)
        if (const auto running = m.folder.process()) return already_running(m.folder, *running);
    for (const Member& m : starting) {
        // Other ports don't separate them: the metadata log still has the old addresses.
        if (const auto other = m.folder.running_copy())
            return base::already_exists("the same cluster runs in " + *other +
                                        ", and the brokers of both copies would join each "
                                        "other\nStop that one first: moldau " +
                                        local_command("stop", *other));
        RETURN_IF_ERROR(port_is_free(m.settings.port));
        if (m.settings.controller_port != 0)
            RETURN_IF_ERROR(port_is_free(m.settings.controller_port));
        if (const uint16_t port = http_port(m.settings.port);
            http_address(m.settings) == address(port))
            RETURN_IF_ERROR(port_is_free(port));
    }
    return base::ok();
}

base::Result<Started> start_broker(const Member& member, const std::string& voters,
                                   bool dies_with_parent) {
    const BrokerFolder& folder = member.folder;
    RETURN_IF_ERROR(folder.prepare(member.settings.controller));
    const uint64_t log_from = folder.log_bytes();
    ASSIGN_OR_RETURN(const std::string self, own_program());
    Launch how;
    how.arguments = {self, "serve", "--config", folder.properties_path()};
    const auto set = [&](const std::string& one) {
        how.arguments.emplace_back("--set");
        how.arguments.push_back(one);
    };
    const Security security(folder.cluster_path());
    for (const std::string& one : addresses(member, voters, security.is_enabled())) set(one);
    for (const std::string& one : bucket_options(folder.cluster_path())) set(one);
    if (security.is_enabled()) {
        ASSIGN_OR_RETURN(const auto options, security.broker_options(folder, member.settings.host));
        for (const std::string& one : options) set(one);
    }
    ASSIGN_OR_RETURN(how.environment, security.broker_environment());
    ASSIGN_OR_RETURN(const std::string overrides, folder.write_overrides(member.settings.set));
    how.arguments.insert(how.arguments.end(), {"--set-from", overrides});
    how.log_path = folder.log_path();
    how.dies_with_parent = dies_with_parent;
    how.unset = ignored_variables(folder, environment_variables());
    how.environment.insert(how.environment.end(), member.environment.begin(),
                           member.environment.end());
    RETURN_IF_ERROR(preload_shims(member, how.environment));
    ASSIGN_OR_RETURN(const Process process, launch(how));
    RETURN_IF_ERROR(folder.remember(member.settings, process));
    return Started{member, process, log_from};
}

std::string faults_affecting(const BrokerFolder& folder) {
    const std::string& path = folder.cluster_path();
    const auto remedy = [&](const std::string& verb) {
        return " (to undo: moldau " + local_command(verb, path) + ")";
    };
    std::vector<int32_t> cut_from;
    for (const Cut& cut : Faults(path).read())
        if (cut.of(folder.id())) cut_from.push_back(cut.other(folder.id()));
    std::vector<std::string> out;
    if (!cut_from.empty())
        out.push_back("it is cut off from broker " + joined(cut_from) + remedy("heal"));
    if (const std::string disk = name_of(FaultyDisk(folder).fault()); !disk.empty())
        out.push_back("its disk is " + disk + remedy("heal"));
    for (const BrokerFolder& other : find_brokers(path).value_or(std::vector<BrokerFolder>()))
        if (const auto process = other.process(); process && look(*process).value_or(Look{}).paused)
            out.push_back(label_of(other) + " is paused" +
                          remedy("resume " + std::to_string(other.id())));
    return absl::StrJoin(out, "; ");
}

base::Status wait_until_ready(const std::vector<Started>& started,
                              const std::vector<int32_t>& expected, Deadline deadline,
                              base::Function<bool()>& interrupted) {
    constexpr std::chrono::milliseconds pause{10};
    if (started.empty()) return base::ok();
    ASSIGN_OR_RETURN(const Access access, access_to(started.front().member));
    size_t ready = 0;  // those before it serve
    while (ready < started.size()) {
        if (interrupted()) return absl::CancelledError("interrupted");
        for (const Started& one : started)
            if (!look(one.process)) return ended(one);
        if (answers(started[ready].member, access, expected)) {
            ++ready;
            continue;
        }
        if (std::chrono::steady_clock::now() > deadline) return not_serving(started[ready]);
        std::this_thread::sleep_for(pause);
    }
    return base::ok();
}

std::optional<int32_t> active_controller(const std::vector<Member>& all) {
    constexpr std::chrono::seconds patience{1};
    const Deadline deadline = std::chrono::steady_clock::now() + patience;
    // One that is cut off may not know yet that it was followed: the highest epoch is right.
    int32_t epoch = -1;
    std::optional<int32_t> out;
    for (const Member& member : all) {
        const auto process = member.folder.process();
        const auto seen = process ? look(*process) : std::nullopt;
        if (!seen || seen->paused) continue;
        const auto access = access_to(member);
        if (!access.ok()) continue;
        auto client = KafkaClient::connect(address(member.settings.port), *access, deadline);
        if (!client.ok()) continue;
        const auto quorum = describe_quorum(*client);
        if (!quorum.ok() || quorum->leader_id < 0 || quorum->leader_epoch <= epoch) continue;
        epoch = quorum->leader_epoch;
        out = quorum->leader_id;
    }
    return out;
}

base::Status kill_brokers(const std::vector<BrokerFolder>& folders, Deadline deadline) {
    std::vector<Process> ending;
    for (const BrokerFolder& folder : folders)
        if (const auto process = folder.process()) ending.push_back(*process);
    // One may have just exited.
    for (const Process& one : ending) send_signal_to_group(one, SIGKILL).IgnoreError();
    for (const Process& one : ending)
        if (!wait_until_gone(one, deadline))
            return base::internal("process " + std::to_string(one.pid) + " can't be killed");
    return base::ok();
}

std::vector<int32_t> stop_brokers(const std::vector<BrokerFolder>& folders, Deadline deadline) {
    std::vector<std::pair<int32_t, Process>> ending;
    for (const BrokerFolder& folder : folders) {
        const auto process = folder.process();
        if (!process) continue;
        // A process that has just ended is what is wanted: failures to signal don't matter.
        send_signal(*process, SIGTERM).IgnoreError();
        send_signal_to_group(*process, SIGCONT).IgnoreError();
        ending.emplace_back(folder.id(), *process);
    }
    // Before they end: who watches the files must not take it for a crash.
    for (const BrokerFolder& folder : folders) folder.forget_process();
    std::vector<int32_t> killed;
    for (const auto& [id, process] : ending) {
        if (wait_until_gone(process, deadline)) continue;
        send_signal(process, SIGKILL).IgnoreError();
        constexpr std::chrono::seconds patience{10};
        wait_until_gone(process, std::chrono::steady_clock::now() + patience);
        killed.push_back(id);
    }
    return killed;
}

}  // namespace cli::local
