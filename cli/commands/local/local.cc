#include "cli/commands/local/local.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "cli/local/bucket.h"
#include "cli/local/faults.h"
#include "cli/local/foreground.h"
#include "cli/local/port.h"
#include "cli/local/port_claim.h"
#include "cli/local/security.h"
#include "cli/local/variables.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

using local::BrokerFolder;
using local::CommandLock;
using local::LaunchSettings;
using local::Member;
using local::Process;

constexpr uint16_t first_port = 9092;
constexpr int32_t default_brokers = 3;

base::Result<Process> running(const BrokerFolder& folder) {
    if (const auto process = folder.process()) return *process;
    const std::string id = std::to_string(folder.id());
    return base::precondition("broker " + id + " does not run\nTo start it: moldau " +
                              local::local_command("start " + id, folder.cluster_path()));
}

std::string killed_text(const std::vector<int32_t>& killed) {
    return killed.empty()
               ? ""
               : " (had to kill broker " + joined(killed) + ", which did not end in time)";
}

/// Whether a broker can advertise it: a name or an IPv4 address, without a port.
std::string host_mistake(const std::string& host) {
    const auto is_allowed = [](unsigned char c) {
        return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_';
    };
    if (host.empty() || !std::ranges::all_of(host, is_allowed))
        return "give a host name or an IPv4 address, without a port";
    return host == "0.0.0.0" ? "give the address at which clients reach this machine" : "";
}

struct Start {
    Directory directory;
    Common common;
    std::optional<int32_t> brokers;
    std::optional<uint16_t> port;
    std::optional<uint16_t> registry_port;
    std::optional<uint16_t> api_port;
    std::optional<int32_t> only;
    std::string host;
    bool detach = false;
    bool disk_faults = false;
    bool secure = false;
    bool bucket = false;
    std::vector<std::string> set;

    base::Status run() const {
        if (only) return start_one();
        return start_all();
    }

    /// The ports are those of last time unless another is asked for. Options of last time hold only
    /// where one broker comes back into a cluster that goes on, never for a cluster begun anew.
    base::Result<LaunchSettings> settings_of(const BrokerFolder& folder) const {
        const auto last = folder.settings();
        LaunchSettings out = last.ok() ? *last : LaunchSettings{};
        const int first = port.value_or(0) != 0 ? *port : last.ok() ? 0 : implied_first_port();
        if (first > UINT16_MAX - folder.id())
            return base::invalid("--port " + std::to_string(first) + " is too high");
        if (first != 0) local::set_kafka_port(out, static_cast<uint16_t>(first + folder.id()));
        if (!only || !set.empty()) out.set = set;
        if (only) return out;
        out.host = host;
        out.disk_faults = disk_faults;
        return out;
    }

    /// A broker that has lost its folder stays beside the others. 0: ports are yet to be chosen.
    int implied_first_port() const {
        if (const auto folders = local::find_brokers(directory.absolute()); folders.ok())
            if (const auto known = local::members(*folders); !known.empty())
                return known.front().settings.port - known.front().folder.id();
        return port == 0 ? 0 : first_port;
    }

    /// Only a port that was asked for is insisted on.
    base::Result<uint16_t> registry_port_of(const BrokerFolder& folder,
                                            const LaunchSettings& settings) const {
        if (!registry_port) return local::free_registry_port(settings);
        if (*registry_port == 0) return uint16_t{0};
        if (*registry_port > UINT16_MAX - folder.id())
            return base::invalid("--registry-port " + std::to_string(*registry_port) +
                                 " is too high");
        const auto own = static_cast<uint16_t>(*registry_port + folder.id());
        // A broker that runs already is reported as such later.
        if (!folder.process()) RETURN_IF_ERROR(local::port_is_free(own, "--registry-port"));
        return own;
    }

    base::Status start_one() const {
        const std::vector<std::pair<std::string, bool>> cluster_options{
            {"--brokers", brokers.has_value()},
            {"--secure", secure},
            {"--bucket", bucket},
            {"--port 0", port == 0},
            {"--host", !host.empty()},
            {"--disk-faults", disk_faults},
            {"--api-port", api_port.has_value()}};
        for (const auto& [name, is_given] : cluster_options)
            if (is_given)
                return base::invalid(name + " is of the whole cluster\nLeave it or ID out.");
        ASSIGN_OR_RETURN(const BrokerFolder folder, directory.broker(*only));
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(directory.absolute()));
        RETURN_IF_ERROR(local::check_not_relocated({folder}));
        ASSIGN_OR_RETURN(LaunchSettings settings, settings_of(folder));
        ASSIGN_OR_RETURN(settings.registry_port, registry_port_of(folder, settings));
        ASSIGN_OR_RETURN(const std::string text,
                         start_local_broker(directory, common, {folder, settings}));
        return print_local_result(directory, common.format, text);
    }

    /// The brokers that the directory is for: those that it has, or as many as asked.
    base::Result<std::vector<BrokerFolder>> folders_in(const std::string& path) const {
        auto there = local::cluster_brokers(path);
        if (!there.ok()) {
            std::vector<BrokerFolder> out;
            for (int32_t id = 0; id < brokers.value_or(default_brokers); ++id)
                out.emplace_back(path, id);
            return out;
        }
        if (brokers && *brokers != std::ssize(*there))
            return base::precondition(
                path + " has a cluster of " + counted(std::ssize(*there), "broker") +
                "\nTo start that: leave --brokers out. For another beside it: --dir and --port.");
        return there;
    }

    /// The first user can only be made with the cluster, and without one nobody gets in.
    base::Status turn_security_on(const std::string& path) const {
        const local::Security security(path);
        if (security.is_enabled()) return security.enable();
        if (!secure) return base::ok();
        // Directories that were only prepared, as for disks of their own, have no cluster yet.
        const auto folders = local::find_brokers(path);
        if (folders.ok() && !local::members(*folders).empty())
            return base::precondition(path +
                                      " has a cluster that is open\nFor a secured one beside it: "
                                      "--dir and --port.");
        return security.enable();
    }

    base::Status start_all() const {
        if (api_port && detach)
            return base::invalid(
                "this command serves the API itself, so it can't return\nLeave --detach out.");
        const std::string path = directory.absolute();
        ASSIGN_OR_RETURN(const auto folders, folders_in(path));
        std::vector<Member> all;
        for (const BrokerFolder& folder : folders) {
            ASSIGN_OR_RETURN(LaunchSettings settings, settings_of(folder));
            if (settings.controller_port == 0)
                settings.controller_port = local::controller_port(settings.port);
            all.push_back({folder, std::move(settings)});
        }
        std::optional<local::PortClaim> claim;
        if (port == 0) {
            ASSIGN_OR_RETURN(claim, local::PortClaim::assign_free_ports(all));
        }
        for (Member& member : all) {
            ASSIGN_OR_RETURN(member.settings.registry_port,
                             registry_port_of(member.folder, member.settings));
        }
        std::error_code error;
        std::filesystem::create_directories(path, error);
        if (error) return base::internal("can't make " + path + ": " + error.message());
        RETURN_IF_ERROR(turn_security_on(path));
        if (bucket) RETURN_IF_ERROR(local::create_bucket(path));
        local::Foreground foreground(path, std::move(all), detach, common.format);
        RETURN_IF_ERROR(foreground.start(common.deadline(), api_port));
        claim.reset();
        if (!host.empty() && (api_port || !local::Security(path).is_enabled()))
            print_note("with --host, everybody who reaches this machine can use the cluster");
        if (common.format == Format::json)
            RETURN_IF_ERROR(print_local_status(directory, Format::json));
        else foreground.tell_ready();
        std::fflush(stdout);
        return detach ? base::ok() : foreground.watch();
    }
};

struct Stop {
    Directory directory;
    Common common;
    std::optional<int32_t> only;

    base::Status run() const {
        ASSIGN_OR_RETURN(auto folders, local::find_brokers(directory.absolute()));
        if (only) {
            ASSIGN_OR_RETURN(const BrokerFolder folder, directory.broker(*only));
            folders = {folder};
        }
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(directory.absolute()));
        const auto killed = local::stop_brokers(folders, common.deadline());
        const std::string subject = only ? fmt::format("broker {} ", *only) : "";
        return print_local_result(directory, common.format,
                                  subject + "stopped" + killed_text(killed));
    }
};

/// kill, pause and resume: a signal to one broker.
struct Send {
    Directory directory;
    Common common;
    int32_t id = 0;
    int signal = 0;
    bool to_watchdog = true;  // as well
    std::string done;

    base::Status run() const {
        ASSIGN_OR_RETURN(const BrokerFolder folder, directory.broker(id));
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(directory.absolute()));
        ASSIGN_OR_RETURN(const Process process, running(folder));
        RETURN_IF_ERROR(to_watchdog ? local::send_signal_to_group(process, signal)
                                    : local::send_signal(process, signal));
        constexpr std::chrono::seconds patience{10};
        const auto deadline = std::chrono::steady_clock::now() + patience;
        if ((signal == SIGKILL && !local::wait_until_gone(process, deadline)) ||
            (signal == SIGSTOP && !local::wait_until_paused(process, deadline)))
            return absl::DeadlineExceededError("broker " + std::to_string(id) + " is not " + done +
                                               " yet, 10 s after the signal");
        // A resumed broker catches up on the cuts made while it was paused.
        RETURN_IF_ERROR(local::Faults(directory.absolute()).wait_until_applied({folder}, deadline));
        return print_local_result(directory, common.format,
                                  fmt::format("broker {} {} (process {})", id, done, process.pid));
    }
};

struct Restart {
    Directory directory;
    Common common;
    int32_t id = 0;

    base::Status run() const {
        ASSIGN_OR_RETURN(const BrokerFolder folder, directory.broker(id));
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(directory.absolute()));
        ASSIGN_OR_RETURN(const LaunchSettings settings, folder.settings());
        RETURN_IF_ERROR(local::check_not_relocated({folder}));
        local::stop_brokers({folder}, common.deadline());
        ASSIGN_OR_RETURN(const std::string text,
                         start_local_broker(directory, common, {folder, settings}, "serves again"));
        return print_local_result(directory, common.format, text);
    }
};

void add_start(CLI::App& local, Chosen& chosen) {
    auto [command, start] = add_command<Start>(
        local, chosen, "start",
        "Start a cluster on this machine, or with ID one broker of it that does not run");
    command->add_option("ID", start->only, "The broker to start again")->check(at_least(0));
    command
        ->add_option("--brokers", start->brokers,
                     "Number of brokers, one process each (default: as last time, or " +
                         std::to_string(default_brokers) + ")")
        ->check(at_least(1));
    start->directory.add_option(*command);
    command
        ->add_option("--port", start->port,
                     "Kafka port of broker 0, the others follow; 0: free ports (default: as last "
                     "time, or 9092)")
        ->check(CLI::Range(0, UINT16_MAX));
    command->add_option("--registry-port", start->registry_port,
                        "Schema registry port of broker 0, the others follow; 0: none (default: as "
                        "last time, or 8081 for --port 9092; another if it is taken)");
    command->add_flag("--secure", start->secure,
                      "Encrypt, ask for log-ins and check rights (default: as last time)");
    command->add_flag("--bucket", start->bucket,
                      "Allow tiered topics, with the folder bucket in the cluster's directory as "
                      "their store (default: as last time)");
    command
        ->add_option("--host", start->host,
                     "Advertise this address, and accept clients on all interfaces")
        ->check(host_mistake);
    command->add_flag(
        "--disk-faults", start->disk_faults,
        "Allow `local disk` and `local lose-power`; deleted files then keep their space");
    command->add_option("--api-port", start->api_port,
                        "Take commands such as `kill 1` over HTTP; 0: on a free port");
    command->add_flag("-d,--detach", start->detach, "Return once every broker serves");
    each_once(command->add_option(
        "--set", start->set,
        "key=value over the brokers' server.properties, until the cluster stops"));
    add_format_option(*command, start->common);
    add_timeout_option(*command, start->common, "Seconds to wait for the brokers to start");
}

void add_send(CLI::App& local, Chosen& chosen, const std::string& name, int signal,
              const std::string& done, const std::string& text) {
    auto [command, send] = add_command<Send>(local, chosen, name, text);
    send->signal = signal;
    send->done = done;
    send->directory.add_option(*command);
    add_format_option(*command, send->common);
    command->add_option("ID", send->id, "The broker")->required()->check(at_least(0));
    if (signal != SIGSTOP) return;
    send->to_watchdog = false;
    command->add_flag("--machine", send->to_watchdog,
                      "Freeze its watchdog too, so that its connections stay open");
}

}  // namespace

std::string Directory::absolute() const {
    const auto normal = std::filesystem::absolute(path).lexically_normal();
    return normal.has_filename() ? normal : normal.parent_path();
}

void Directory::add_option(CLI::App& command) {
    command.add_option("--dir", path, "Data directory of the cluster")
        ->capture_default_str()
        ->check([](const std::string& value) { return value.empty() ? "the path is empty" : ""; });
}

base::Result<BrokerFolder> Directory::broker(int32_t id) const {
    ASSIGN_OR_RETURN(const auto all, local::find_brokers(absolute()));
    for (const BrokerFolder& folder : all)
        if (folder.id() == id) return folder;
    return base::not_found("there is no broker " + std::to_string(id) + " in " + absolute() +
                           "\nTo see which are: moldau " + local::local_command("status", path));
}

base::Result<std::string> start_local_broker(const Directory& directory, const Common& common,
                                             const Member& member, const std::string& serves) {
    ASSIGN_OR_RETURN(const auto folders, local::find_brokers(directory.absolute()));
    std::vector<Member> all{member};
    size_t controllers = member.settings.controller ? 1 : 0;
    size_t running = controllers;
    for (Member& other : local::members(folders)) {
        if (other.folder.id() == member.folder.id()) continue;
        if (other.settings.controller) ++controllers;
        if (other.settings.controller && other.folder.process()) ++running;
        all.push_back(std::move(other));
    }
    std::ranges::sort(all, {}, [](const Member& m) { return m.folder.id(); });
    RETURN_IF_ERROR(local::can_start({member}));
    local::note_ignored_variables(member.folder);
    ASSIGN_OR_RETURN(const local::Started started,
                     local::start_broker(member, local::voters(all), false));
    const size_t majority = controllers / 2 + 1;
    if (running < majority)
        return fmt::format("broker {} started (process {}); it serves once {} of the {} run",
                           member.folder.id(), started.process.pid, majority, controllers);
    if (const std::string faults = local::faults_affecting(member.folder); !faults.empty())
        print_note(fmt::format("broker {} may fail to join: {}", member.folder.id(), faults));
    base::Function<bool()> never = [] { return false; };
    RETURN_IF_ERROR(
        local::wait_until_ready({started}, {member.folder.id()}, common.deadline(), never));
    return fmt::format("broker {} {} on {} (process {})", member.folder.id(), serves,
                       member.settings.client_address(), started.process.pid);
}

void add_local(CLI::App& app, Chosen& chosen) {
    CLI::App* local = add_command_group(app, "local", "Run a cluster on this machine");
    add_start(*local, chosen);

    add_local_status(*local, chosen);

    auto [stop, stop_options] =
        add_command<Stop>(*local, chosen, "stop", "Stop all brokers cleanly, or with ID one");
    stop->add_option("ID", stop_options->only, "The broker to stop")->check(at_least(0));
    stop_options->directory.add_option(*stop);
    add_format_option(*stop, stop_options->common);
    add_timeout_option(*stop, stop_options->common, "Seconds until a broker is killed");

    auto [restart, restart_options] = add_command<Restart>(
        *local, chosen, "restart", "Stop one broker cleanly and start it again");
    restart_options->directory.add_option(*restart);
    restart->add_option("ID", restart_options->id, "The broker")->required()->check(at_least(0));
    add_format_option(*restart, restart_options->common);
    add_timeout_option(*restart, restart_options->common, "Seconds for each of the two");

    add_send(*local, chosen, "kill", SIGKILL, "killed", "Kill one broker (SIGKILL)");
    add_send(*local, chosen, "pause", SIGSTOP, "paused", "Freeze one broker (SIGSTOP)");
    add_send(*local, chosen, "resume", SIGCONT, "resumed", "Resume a frozen broker (SIGCONT)");
    add_local_logs(*local, chosen);
    add_local_scaling(*local, chosen);
    add_local_links(*local, chosen);
    add_local_disks(*local, chosen);
    add_local_aim(*local, chosen);
}

}  // namespace cli
