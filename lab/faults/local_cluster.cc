#include "lab/faults/local_cluster.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <random>
#include <thread>

#include "base/file.h"
#include "cli/local/faults.h"
#include "cli/local/security.h"
#include "cli/node/certificates.h"
#include "cli/terminal/files.h"
#include "cli/terminal/output.h"
#include "lab/shims/power_loss.h"

namespace cli::trial {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

// Far longer than needed, even on a busy machine.
constexpr std::chrono::seconds start_patience{120};
constexpr std::chrono::seconds stop_patience{100};

std::string rack_of(int32_t broker) {
    constexpr int32_t zones = 3;
    return {static_cast<char>('a' + broker % zones)};
}

/// Whether the action may make a broker exit, immediately or later.
bool may_end(Deed deed) {
    switch (deed) {
        case Deed::stop:
        case Deed::kill:
        case Deed::fail_disk:
        case Deed::fill_disk:
        case Deed::fill_metadata:
        case Deed::lose_power:
        case Deed::lose_disk:
        case Deed::damage_metadata:
        case Deed::silence:
        case Deed::restore_disk:
        case Deed::damage_disk:
            return true;
        default:
            return false;
    }
}

std::string addresses(const std::vector<local::Member>& members,
                      uint16_t local::LaunchSettings::*port) {
    std::string out;
    for (const local::Member& one : members)
        out += (out.empty() ? "" : ",") + ("127.0.0.1:" + std::to_string(one.settings.*port));
    return out;
}

}  // namespace

base::Result<std::string> find_shim(const std::string& of) {
    const std::string name = "libmoldau_" + of + "_shim.so";
    std::error_code error;
    const fs::path here = fs::read_symlink("/proc/self/exe", error).parent_path();
    for (const fs::path& folder : {here, here / "../lib/moldau"}) {
        const fs::path found = folder / name;
        if (fs::exists(found, error)) return fs::canonical(found, error).string();
    }
    return base::not_found(name + ", which the faults need, is neither in " + here.string() +
                           " nor in ../lib/moldau");
}

LocalCluster::LocalCluster(const std::string& path, const Setup& setup,
                           base::Function<bool()> interrupted)
    : path_(path), setup_(setup), interrupted_(std::move(interrupted)), random_(setup.seed) {
    for (int32_t id = 0; id < setup.brokers; ++id) {
        local::LaunchSettings settings{.set = {"broker.rack=" + rack_of(id)}};
        if (setup.brokers == 2)
            for (const char* topic : {"offsets.topic", "transaction.state.log"})
                settings.set.push_back(std::string(topic) + ".replication.factor=2");
        settings.set.insert(settings.set.end(), setup.options.begin(), setup.options.end());
        members_.push_back({local::BrokerFolder(path, id), std::move(settings)});
    }
}

base::Result<std::unique_ptr<LocalCluster>> LocalCluster::start(
    const std::string& path, const Setup& setup, base::Function<bool()> interrupted) {
    std::unique_ptr<LocalCluster> out(new LocalCluster(path, setup, std::move(interrupted)));
    RETURN_IF_ERROR(out->start_all());
    return out;
}

LocalCluster::~LocalCluster() {
    std::vector<int32_t> all;
    for (const local::Member& one : members_) all.push_back(one.folder.id());
    kill(all).IgnoreError();
}

std::string LocalCluster::text() const {
    return counted(setup_.brokers, "local broker") + ", Moldau " MOLDAU_VERSION;
}

load::GrpcAccess LocalCluster::grpc() const {
    load::GrpcAccess out{.brokers = addresses(members_, &local::LaunchSettings::controller_port)};
    if (setup_.secure) {
        out.trusted = Authority::trust_path(path_);
        out.identity = path_ + "/admin.pem";  // where local::Security has it
    }
    return out;
}

/// The ports lie below the kernel's ephemeral range, even with 10,000 added for controllers. They
/// also avoid the ports of the tests, whose brokers may be down temporarily. The first port is
/// random, so that two runs can start concurrently.
base::Status LocalCluster::choose_ports() {
    constexpr uint16_t first = 13'000, last = 20'900;
    std::mt19937 random(std::random_device{}());
    base::Status why;
    for (int attempt = 0; attempt < 50; ++attempt) {
        auto port = static_cast<uint16_t>(first + random() % (last - first));
        for (local::Member& one : members_) {
            one.settings.port = port++;
            one.settings.controller_port = local::controller_port(one.settings.port);
        }
        why = local::can_start(members_);
        if (!absl::IsAlreadyExists(why)) return why;
    }
    return why;
}

base::Status LocalCluster::start_all() {
    RETURN_IF_ERROR(choose_ports());
    clients_.bootstrap = addresses(members_, &local::LaunchSettings::port);
    std::error_code error;
    fs::create_directories(path_, error);
    if (error) return base::internal("can't make " + path_ + ": " + error.message());
    if (setup_.secure) {
        const local::Security security(path_);
        RETURN_IF_ERROR(security.enable());
        clients_.command_config = security.client_path();
    }
    std::vector<int32_t> all;
    for (local::Member& one : members_) {
        const int32_t id = one.folder.id();
        all.push_back(id);
        if (setup_.disk_faults) {
            RETURN_IF_ERROR(one.folder.prepare(setup_.brokers == 1));
            RETURN_IF_ERROR(lab::note_all_safe(notes(id), one.folder.data_path()));
        }
        if (setup_.clock_faults) RETURN_IF_ERROR(clock(id).make());
        ASSIGN_OR_RETURN(one.environment, environment(id));
    }
    return start(all);
}

base::Result<std::vector<std::string>> LocalCluster::environment(int32_t broker) const {
    std::vector<std::string> out;
    std::string preloaded;
    if (setup_.disk_faults) {
        ASSIGN_OR_RETURN(preloaded, find_shim("disk"));
        out = {"DISK_SHIM_NOTES=" + notes(broker),
               "DISK_SHIM_KEPT=" + member(broker).folder.data_path() + "/" + lab::kept_folder,
               "DISK_SHIM_FAULT=" + fault_file(broker)};
    }
    if (setup_.clock_faults) {
        ASSIGN_OR_RETURN(const std::string shim, find_shim("clock"));
        preloaded += (preloaded.empty() ? "" : ":") + shim;
        out.push_back("CLOCK_SHIM_FILE=" + clock(broker).path());
    }
    if (!preloaded.empty()) out.push_back("LD_PRELOAD=" + preloaded);
    return out;
}

std::string LocalCluster::notes(int32_t broker) const {
    return path_ + "/disk-" + std::to_string(broker) + ".notes";
}
std::string LocalCluster::fault_file(int32_t broker) const {
    return path_ + "/disk-" + std::to_string(broker) + ".fault";
}

WallClock LocalCluster::clock(int32_t broker) const {
    return WallClock(path_ + "/clock-" + std::to_string(broker));
}

base::Status LocalCluster::can(Deed deed) const {
    if (deed == Deed::drop_requests || deed == Deed::drop_answers || deed == Deed::slow_network)
        return Packets::can_drop();
    const bool of_disks =
        (deed >= Deed::slow_disk && deed <= Deed::lose_power) || deed == Deed::fill_metadata;
    if (!of_disks || setup_.disk_faults) return base::ok();
    return base::precondition("the brokers were started without the library that spoils disks");
}

base::Status LocalCluster::launch(const std::vector<int32_t>& brokers) {
    std::vector<local::Member> starting;
    for (const int32_t id : brokers) {
        if (member(id).folder.process()) continue;
        if (has_refused_damage(id)) RETURN_IF_ERROR(lose_disks({id}));
        silences_.erase(id);
        starting.push_back(member(id));
    }
    RETURN_IF_ERROR(local::can_start(starting));
    const std::string voters = local::voters(members_);
    for (const local::Member& one : starting) {
        ASSIGN_OR_RETURN(local::Started next, local::start_broker(one, voters, true));
        launched_.insert_or_assign(one.folder.id(), std::move(next));
        unready_.insert(one.folder.id());
    }
    return base::ok();
}

base::Status LocalCluster::start(const std::vector<int32_t>& brokers) {
    base::Status ready;
    do {
        RETURN_IF_ERROR(launch(brokers));
        std::vector<local::Started> started;
        for (const int32_t id : brokers)
            if (unready_.contains(id)) started.push_back(launched_.at(id));
        ready = local::wait_until_ready(started, brokers, steady_clock::now() + start_patience,
                                        interrupted_);
    } while (!ready.ok() && !absl::IsCancelled(ready) &&
             std::ranges::any_of(brokers, [&](int32_t id) { return has_refused_damage(id); }));
    if (absl::IsDeadlineExceeded(ready)) return base::internal(base::message(ready));
    RETURN_IF_ERROR(ready);
    for (const int32_t id : brokers) {
        may_end_.erase(id);
        unready_.erase(id);
    }
    return base::ok();
}

/// Fails unless all brokers shut down cleanly.
base::Status LocalCluster::stop(const std::vector<int32_t>& brokers) const {
    std::vector<local::BrokerFolder> folders;
    for (const int32_t id : brokers) folders.push_back(member(id).folder);
    const auto killed = local::stop_brokers(folders, steady_clock::now() + stop_patience);
    if (killed.empty()) return base::ok();
    return base::internal("broker " + joined(killed) + " did not stop within " +
                          std::to_string(stop_patience.count()) + " s");
}

base::Status LocalCluster::lose_disks(const std::vector<int32_t>& brokers) {
    RETURN_IF_ERROR(kill(brokers));
    for (const int32_t id : brokers) {
        damaged_.erase(id);
        std::error_code error;
        fs::remove_all(member(id).folder.data_path(), error);
        if (error)
            return base::internal("can't remove the data of broker " + std::to_string(id) + ": " +
                                  error.message());
    }
    return base::ok();
}

/// Kills the brokers as simultaneously as possible.
base::Status LocalCluster::kill(const std::vector<int32_t>& brokers) {
    std::vector<local::Process> ending;
    for (const int32_t id : brokers)
        if (const auto process = member(id).folder.process()) {
            local::send_signal(*process, SIGKILL).IgnoreError();  // it may have just exited
            ending.push_back(*process);
        }
    // Even its lowest-priority threads must run before it exits, which is slow on a busy machine.
    for (const local::Process& one : ending)
        if (!local::wait_until_gone(one, steady_clock::now() + stop_patience))
            return base::internal("process " + std::to_string(one.pid) + " can't be killed");
    reap();
    return base::ok();
}

void LocalCluster::reap() {
    for (const auto& [process, status] : local::reap_children()) endings_[process] = status;
}

base::Status LocalCluster::look_for_crashes() {
    for (const local::Member& one : members_) {
        const int32_t id = one.folder.id();
        if (one.folder.process() || may_end_.contains(id) || refusals_.contains(id) ||
            has_refused_damage(id))
            continue;
        may_end_.insert(id);
        reap();
        const auto ending = endings_.find(launched_.at(id).process.pid);
        const std::string how =
            ending == endings_.end() ? "" : ", by " + local::ending_text(ending->second);
        constexpr size_t lines = 5;
        return base::internal("broker " + std::to_string(id) + " ended by itself" + how +
                              one.folder.log_tail(0, lines));
    }
    return base::ok();
}

base::Status LocalCluster::signal(int32_t broker, int number) const {
    const auto process = member(broker).folder.process();
    if (!process) return base::precondition("broker " + std::to_string(broker) + " does not run");
    RETURN_IF_ERROR(local::send_signal(*process, number));
    if (number == SIGSTOP &&
        !local::wait_until_paused(*process, steady_clock::now() + stop_patience))
        return base::precondition("broker " + std::to_string(broker) + " goes on");
    return base::ok();
}

base::Status LocalCluster::link(const Act& act) const {
    const local::Faults faults(path_);
    for (const int32_t one : act.brokers)
        for (const int32_t other : act.others) {
            if (one == other) continue;
            const auto link = local::Cut::between(one, other);
            RETURN_IF_ERROR(
                (act.deed == Deed::cut ? faults.cut(link) : faults.heal(link)).status());
        }
    return base::ok();
}

base::Status LocalCluster::spoil(const Act& act) {
    const std::string text =
        act.deed == Deed::slow_disk
            ? "slow " + std::to_string(static_cast<int64_t>(act.seconds * 1000))
        : act.deed == Deed::fail_disk     ? "fail"
        : act.deed == Deed::fill_metadata ? "full"
                                          : "no-space";
    for (const int32_t id : act.brokers) {
        faults_before_[id] = lab::count_disk_faults(notes(id));
        RETURN_IF_ERROR(write_file(fault_file(id), text));
    }
    return base::ok();
}

/// After a failed sync a broker does not use the directory again until it restarts.
base::Status LocalCluster::free_disks(const std::vector<int32_t>& brokers) {
    for (const int32_t id : brokers) {
        const auto fault = base::read_file(fault_file(id));
        std::error_code gone;
        fs::remove(fault_file(id), gone);
        faults_before_.erase(id);
        if (fault.ok() && *fault == "fail") RETURN_IF_ERROR(kill({id}));
        if (fault.ok() && *fault == "full") refusals_[id] = 0;
    }
    return base::ok();
}

/// For the last `seconds` before the loss, syncs take twice that long, so that much data is
/// unsynced.
base::Status LocalCluster::lose_power(const Act& act) {
    if (act.seconds > 0) {
        RETURN_IF_ERROR(spoil({Deed::slow_disk, act.brokers, {}, act.seconds * 2}));
        std::this_thread::sleep_for(std::chrono::duration<double>(act.seconds));
    }
    RETURN_IF_ERROR(kill(act.brokers));
    RETURN_IF_ERROR(free_disks(act.brokers));
    for (const int32_t id : act.brokers)
        RETURN_IF_ERROR(
            lab::lose_power(notes(id), member(id).folder.data_path(), random_()).status());
    return base::ok();
}

base::Status LocalCluster::carry_out(const Act& act) {
    RETURN_IF_ERROR(can(act.deed));
    if (setup_.damages_disks && topic_id_.empty() && !act.topic.empty())
        RETURN_IF_ERROR(find_topic_id(act.topic));
    for (const int32_t id : act.brokers) {
        refusals_.erase(id);  // the supervisor must not undo this action
        if (may_end(act.deed)) may_end_.insert(id);
        if (act.deed == Deed::launch) may_end_.erase(id);
    }
    return dispatch(act);
}

base::Status LocalCluster::dispatch(const Act& act) {
    switch (act.deed) {
        case Deed::start:
            return start(act.brokers);
        case Deed::kill:
            return kill(act.brokers);
        case Deed::stop:
            return stop(act.brokers);
        case Deed::pause:
        case Deed::resume:
            for (const int32_t id : act.brokers)
                RETURN_IF_ERROR(signal(id, act.deed == Deed::pause ? SIGSTOP : SIGCONT));
            return base::ok();
        case Deed::cut:
        case Deed::join:
            return link(act);
        case Deed::slow_disk:
        case Deed::fail_disk:
        case Deed::fill_disk:
            return spoil(act);
        case Deed::free_disk:
            return free_disks(act.brokers);
        case Deed::lose_power:
            return lose_power(act);
        case Deed::lose_disk:
            return lose_disks(act.brokers);
        case Deed::damage_log:
            for (const int32_t id : act.brokers) RETURN_IF_ERROR(damage_log(id, act.topic));
            return base::ok();
        case Deed::damage_metadata:
            for (const int32_t id : act.brokers) RETURN_IF_ERROR(damage_metadata(id));
            return base::ok();
        case Deed::fill_metadata:
            return fill_metadata(act);
        case Deed::move_clock:
            for (const int32_t id : act.brokers) RETURN_IF_ERROR(clock(id).move(act.seconds));
            return base::ok();
        case Deed::drop_requests:
        case Deed::drop_answers:
        case Deed::free_network:
            return drop_packets(act);
        case Deed::large_requests:
            return send_requests(act);
        case Deed::silence:
            return silence(act.brokers);
        case Deed::launch:
            return launch(act.brokers);
        case Deed::back_up_disk:
            for (const int32_t id : act.brokers) RETURN_IF_ERROR(back_up(id));
            return base::ok();
        case Deed::restore_disk:
        case Deed::damage_disk:
            return damage_disks(act);
        case Deed::slow_network:
        case Deed::free_bandwidth:
            return throttle(act);
        case Deed::send_bulk:
        case Deed::send_imitations:
            return send_burst(act);
    }
    return base::ok();
}

std::vector<int32_t> LocalCluster::ended() const {
    std::vector<int32_t> out;
    for (const local::Member& one : members_)
        if (!one.folder.process()) out.push_back(one.folder.id());
    return out;
}

base::Result<std::vector<Target::Data>> LocalCluster::end() {
    std::vector<int32_t> all;
    std::vector<Data> out;
    for (const local::Member& one : members_) {
        all.push_back(one.folder.id());
        out.push_back({one.folder.id(), one.folder.data_path()});
    }
    base::Status status = look_for_crashes();
    status.Update(stop(all));
    RETURN_IF_ERROR(status);
    return out;
}

}  // namespace cli::trial
