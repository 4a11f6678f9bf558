#include "cli/local/foreground.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <utility>

#include "cli/client/profile.h"
#include "cli/local/faults.h"
#include "cli/local/faulty_disk.h"
#include "cli/local/security.h"
#include "cli/local/variables.h"
#include "cli/terminal/output.h"
#include "cli/terminal/shell_quote.h"

namespace cli::local {
namespace {

constexpr std::chrono::seconds stop_patience{30};

/// This program as one would type it here.
std::string own_name() {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path self = fs::read_symlink("/proc/self/exe", error);
    const fs::path near = fs::proximate(self, error);
    if (error || near.empty() || *near.begin() == ".." || near == self.relative_path())
        return shell_quoted(self);
    return shell_quoted(near.has_parent_path() ? near : "." / near);
}

std::string own_command(const std::string& verb, const std::string& cluster_path) {
    return own_name() + " " + local_command(verb, cluster_path);
}

}  // namespace

Foreground::Foreground(std::string cluster_path, std::vector<Member> all, bool detach,
                       Format format)
    : path_(std::move(cluster_path)),
      all_(std::move(all)),
      detach_(detach),
      events_(format == Format::json ? stderr : stdout) {
    ignore_closed_pipes();
    for (const Member& member : all_) folders_.push_back(member.folder);
}

base::Status Foreground::start(Deadline deadline, std::optional<uint16_t> api_port) {
    ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(path_));
    for (const BrokerFolder& folder : folders_)
        if (const auto process = folder.process())
            return base::already_exists("a cluster runs in " + path_ + " already: broker " +
                                        std::to_string(folder.id()) + " is process " +
                                        std::to_string(process->pid) +
                                        "\nTo see it: " + own_command("status", path_) +
                                        "\nTo stop it: " + own_command("stop", path_) +
                                        "\nFor another beside it: --dir and --port.");
    RETURN_IF_ERROR(can_start(all_));
    note_ignored_variables(folders_.front());
    RETURN_IF_ERROR(Faults(path_).heal_all());
    for (const BrokerFolder& folder : folders_) FaultyDisk(folder).reset();
    base::Status started = start_each(deadline);
    // Only now, so that a test can take the open port as a sign that the brokers serve.
    if (started.ok()) started = start_api(api_port);
    if (!started.ok()) {
        stop();
        return started;
    }
    for (const BrokerFolder& folder : folders_) seen_[folder.id()] = folder.process();
    return base::ok();
}

base::Status Foreground::start_each(Deadline deadline) {
    const std::string everybody = voters(all_);
    std::vector<Started> started;
    std::vector<int32_t> ids;
    for (const Member& member : all_) {
        ASSIGN_OR_RETURN(Started one, start_broker(member, everybody, !detach_));
        started.push_back(std::move(one));
        ids.push_back(member.folder.id());
    }
    base::Function<bool()> interrupted = [this] {
        return signals_.wait(std::chrono::milliseconds{0}).has_value();
    };
    return wait_until_ready(started, ids, deadline, interrupted);
}

base::Status Foreground::start_api(std::optional<uint16_t> port) {
    if (!port) return base::ok();
    ASSIGN_OR_RETURN(api_, Api::start(path_, all_.front().settings.listening_host(), *port));
    return base::ok();
}

void Foreground::tell_ready() const {
    const auto addresses = [this](const std::string& host, uint16_t LaunchSettings::*port) {
        std::string out;
        for (const Member& one : all_)
            if (one.settings.*port != 0)
                out += (out.empty() ? "" : ",") + (host + ":" + std::to_string(one.settings.*port));
        return out;
    };
    const std::string host = all_.front().settings.client_host();
    const std::string bootstrap = addresses(host, &LaunchSettings::port);
    const std::string grpc = addresses("localhost", &LaunchSettings::controller_port);
    const std::string self = own_name();
    const Security security(path_);
    const std::string config = security.is_enabled()
                                   ? " --command-config " + shell_quoted(security.client_path())
                                   : std::string();
    std::printf("ready\n  bootstrap  %s\n", bootstrap.c_str());
    if (!grpc.empty()) std::printf("  grpc       %s\n", grpc.c_str());
    for (const Member& one : all_)
        if (const std::string url = local_url(http_address(one.settings)); !url.empty())
            std::printf("  %-10s %s/console/\n", &one == &all_.front() ? "console" : "",
                        url.c_str());
    std::string registry;
    for (const Member& one : all_)
        if (const std::string url = registry_url(one); !url.empty())
            registry += (registry.empty() ? "" : ",") + url;
    if (!registry.empty()) std::printf("  registry   %s\n", registry.c_str());
    if (api_) std::printf("  api        %s\n", api_url(path_, host).c_str());
    std::printf("  data       %s\n  try        %s produce test -b %s%s\n", path_.c_str(),
                self.c_str(), bootstrap.c_str(), config.c_str());
    if (detach_) std::printf("  stop       %s\n", own_command("stop", path_).c_str());
    if (security.is_enabled())
        std::printf("\n%s\n", security.client_settings(bootstrap).value_or("").c_str());
    if (const std::string profile = Profiles().active().value_or(""); !profile.empty())
        std::printf("Commands without -b go to the profile %s, not to this cluster.\n",
                    displayable(profile).c_str());
    if (!detach_) std::printf("Ctrl-C stops it.\n");
    std::fflush(stdout);
}

base::Status Foreground::watch() {
    constexpr std::chrono::milliseconds pause{200};
    for (;;) {
        const bool interrupted = signals_.wait(pause).has_value();
        refresh_folders();
        if (interrupted) break;
        tell_changes();
        if (std::none_of(folders_.begin(), folders_.end(),
                         [](const BrokerFolder& f) { return f.has_pid_file(); })) {
            // Stopped from elsewhere, unless a restart is at work: that one holds the lock.
            const auto lock = CommandLock::take(path_);
            if (lock.ok() && std::none_of(folders_.begin(), folders_.end(),
                                          [](const BrokerFolder& f) { return f.has_pid_file(); }))
                return base::ok();
        }
    }
    std::fprintf(events_, "\nstopping\n");
    std::fflush(events_);
    stop();
    std::fprintf(events_, "stopped\n");
    return base::ok();
}

void Foreground::refresh_folders() {
    if (auto found = find_brokers(path_); found.ok()) folders_ = *std::move(found);
}

void Foreground::tell_changes() {
    const auto children = api_ ? api_->try_lock_children() : std::unique_lock<std::shared_mutex>();
    if (api_ && !children) return;
    std::map<pid_t, int> ended;
    for (const auto& [pid, status] : reap_children()) ended[pid] = status;
    std::map<int32_t, std::optional<Process>> before = std::exchange(seen_, {});
    for (const BrokerFolder& folder : folders_) {
        const int32_t id = folder.id();
        const auto now = seen_[id] = folder.process();
        const auto known = before.extract(id);
        if (known.empty()) {
            if (now) std::fprintf(events_, "broker %d was added (process %d)\n", id, now->pid);
            else seen_.erase(id);  // it is about to start
            continue;
        }
        const std::optional<Process>& last = known.mapped();
        if (now == last) continue;
        if (last) {
            const auto how = ended.find(last->pid);
            std::fprintf(events_, "broker %d ended%s%s\n", id, how == ended.end() ? "" : ": ",
                         how == ended.end() ? "" : ending_text(how->second).c_str());
            if (!now && folder.has_pid_file())
                std::fprintf(events_, "  its log     %s\n  to start it %s\n",
                             folder.log_path().c_str(),
                             own_command("start " + std::to_string(id), path_).c_str());
        }
        if (now) std::fprintf(events_, "broker %d runs again (process %d)\n", id, now->pid);
    }
    for (const auto& [id, process] : before) std::fprintf(events_, "broker %d was removed\n", id);
    std::fflush(events_);
}

void Foreground::stop() {
    api_.reset();
    const auto killed = stop_brokers(folders_, std::chrono::steady_clock::now() + stop_patience);
    if (!killed.empty())
        std::fprintf(events_, "broker %s did not end in time and was killed\n",
                     joined(killed).c_str());
}

}  // namespace cli::local
