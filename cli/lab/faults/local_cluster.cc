#include "cli/lab/faults/local_cluster.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <thread>

#include "absl/strings/str_replace.h"
#include "cli/lab/faults/fault_table.h"
#include "cli/local/faults.h"
#include "cli/local/port_claim.h"
#include "cli/local/security.h"
#include "cli/node/certificates.h"
#include "cli/terminal/output.h"

namespace lab {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

// Far longer than needed, even on a busy machine.
constexpr std::chrono::seconds start_timeout{120};
constexpr std::chrono::seconds stop_timeout{100};

std::string rack_of(int32_t broker) {
    constexpr int32_t zones = 3;
    return {static_cast<char>('a' + broker % zones)};
}

/// Whether the action may make a broker exit, immediately or later.
bool may_end(FaultAction action) {
    switch (action) {
        case FaultAction::stop:
        case FaultAction::kill:
        case FaultAction::fail_disk:
        case FaultAction::fill_disk:
        case FaultAction::fill_metadata:
        case FaultAction::lose_power:
        case FaultAction::lose_disk:
        case FaultAction::damage_metadata:
        case FaultAction::silence:
        case FaultAction::restore_disk:
        case FaultAction::damage_disk:
        case FaultAction::misconfigure:
        case FaultAction::reconfigure:
            return true;
        default:
            return false;
    }
}

/// Only of the voters, as other brokers come and go.
std::string addresses(const std::vector<cli::local::Member>& members,
                      uint16_t cli::local::LaunchSettings::*port) {
    std::string out;
    for (const cli::local::Member& one : members)
        if (one.settings.controller)
            out += (out.empty() ? "" : ",") + ("127.0.0.1:" + std::to_string(one.settings.*port));
    return out;
}

/// Makes brokers address each other by a name, so that they depend on DNS. Clients don't.
void address_by_name(std::vector<cli::local::Member>& members, std::string& voters) {
    absl::StrReplaceAll({{"@127.0.0.1:", "@localhost:"}}, &voters);
    for (cli::local::Member& one : members)
        one.settings.set.push_back("advertised.listeners=CONTROLLER://localhost:" +
                                   std::to_string(one.settings.controller_port));
}

}  // namespace

LocalCluster::LocalCluster(const std::string& path, const Setup& setup,
                           base::Function<bool()> interrupted)
    : path_(path), setup_(setup), interrupted_(std::move(interrupted)), random_(setup.seed) {
    for (int32_t id = 0; id < setup.max_brokers; ++id) {
        if (id >= setup.brokers) absent_.insert(id);
        members_.push_back({cli::local::BrokerFolder(path, id),
                            {.set = options_of(id),
                             .controller = id < setup.voters,
                             .disk_faults = setup.disk_faults}});
    }
}

std::vector<std::string> LocalCluster::options_of(int32_t broker) const {
    std::vector<std::string> out{"broker.rack=" + rack_of(broker)};
    if (setup_.brokers == 2)
        for (const char* topic : {"offsets.topic", "transaction.state.log"})
            out.push_back(std::string(topic) + ".replication.factor=2");
    out.insert(out.end(), setup_.options.begin(), setup_.options.end());
    return out;
}

base::Result<std::unique_ptr<LocalCluster>> LocalCluster::start(
    const std::string& path, const Setup& setup, base::Function<bool()> interrupted) {
    std::unique_ptr<LocalCluster> out(new LocalCluster(path, setup, std::move(interrupted)));
    RETURN_IF_ERROR(out->start_all());
    return out;
}

LocalCluster::~LocalCluster() { kill(all()).IgnoreError(); }

std::vector<int32_t> LocalCluster::all() const {
    std::vector<int32_t> out;
    for (const cli::local::Member& one : members_)
        if (!absent_.contains(one.folder.id())) out.push_back(one.folder.id());
    return out;
}

std::string LocalCluster::text() const {
    return cli::counted(setup_.brokers, "local broker") + ", Moldau " MOLDAU_VERSION;
}

load::GrpcAccess LocalCluster::grpc() const {
    load::GrpcAccess out{.brokers =
                             addresses(members_, &cli::local::LaunchSettings::controller_port)};
    if (setup_.secure) {
        out.trusted = cli::Authority::trust_path(path_);
        out.identity = path_ + "/admin.pem";  // where local::Security has it
    }
    return out;
}

std::vector<Watch::Broker> LocalCluster::spares() const {
    std::vector<Watch::Broker> out;
    for (const int32_t id : absent_)
        out.push_back({.node_id = id,
                       .host = "127.0.0.1",
                       .port = member(id).settings.port,
                       .rack = rack_of(id)});
    return out;
}

base::Result<cli::local::PortClaim> LocalCluster::assign_ports() {
    for (cli::local::Member& one : members_) one.settings.port = 0;
    ASSIGN_OR_RETURN(auto ports, cli::local::PortClaim::assign_free_ports(members_));
    if (setup_.registry)
        for (cli::local::Member& one : members_)
            one.settings.registry_port = cli::local::usual_registry_port(one.settings.port);
    clients_.bootstrap = addresses(members_, &cli::local::LaunchSettings::port);
    return ports;
}

base::Status LocalCluster::start_all() {
    ASSIGN_OR_RETURN(const auto ports, assign_ports());
    std::error_code error;
    fs::create_directories(path_, error);
    if (error) return base::internal("can't make " + path_ + ": " + error.message());
    if (setup_.bucket) RETURN_IF_ERROR(create_bucket());
    if (setup_.secure) {
        const cli::local::Security security(path_);
        RETURN_IF_ERROR(security.enable());
        clients_.command_config = security.client_path();
    }
    for (cli::local::Member& one : members_) RETURN_IF_ERROR(add_shims(one));
    return start(all());
}

base::Status LocalCluster::add_shims(cli::local::Member& member) const {
    const auto add = [&](const char* kind, const char* variable, const ShimTime& time) {
        member.shims.emplace_back(kind);
        member.environment.push_back(variable + ("=" + time.path()));
        return time.make();
    };
    const int32_t id = member.folder.id();
    if (setup_.clock_faults) RETURN_IF_ERROR(add("clock", "CLOCK_SHIM_FILE", clock_offset(id)));
    if (setup_.dns_faults) RETURN_IF_ERROR(add("dns", "DNS_SHIM_FILE", dns_delay(id)));
    return base::ok();
}

ShimTime LocalCluster::clock_offset(int32_t broker) const {
    return ShimTime(path_ + "/clock-" + std::to_string(broker));
}
ShimTime LocalCluster::dns_delay(int32_t broker) const {
    return ShimTime(path_ + "/dns-" + std::to_string(broker));
}

base::Status LocalCluster::check_supported(FaultAction action) const {
    if (drops_packets(action) || action == FaultAction::slow_network) return Packets::can_drop();
    if (!needs_disk_shim(action) || setup_.disk_faults) return base::ok();
    return base::precondition("the brokers were started without the library that spoils disks");
}

base::Status LocalCluster::launch(const std::vector<int32_t>& brokers) {
    std::vector<cli::local::Member> starting;
    for (const int32_t id : brokers) {
        if (member(id).folder.process()) continue;
        if (has_refused_damage(id)) RETURN_IF_ERROR(lose_disks({id}));
        silences_.erase(id);
        starting.push_back(member(id));
    }
    RETURN_IF_ERROR(cli::local::can_start(starting));
    std::string voters = cli::local::voters(members_);
    if (setup_.dns_faults) address_by_name(starting, voters);
    for (const cli::local::Member& one : starting) {
        ASSIGN_OR_RETURN(cli::local::Started next, cli::local::start_broker(one, voters, true));
        launched_.insert_or_assign(one.folder.id(), std::move(next));
        unready_.insert(one.folder.id());
    }
    return base::ok();
}

base::Status LocalCluster::start(const std::vector<int32_t>& brokers) {
    base::Status ready;
    do {
        RETURN_IF_ERROR(launch(brokers));
        std::vector<cli::local::Started> started;
        for (const int32_t id : brokers)
            if (unready_.contains(id)) started.push_back(launched_.at(id));
        ready = cli::local::wait_until_ready(started, brokers, steady_clock::now() + start_timeout,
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
    std::vector<cli::local::BrokerFolder> folders;
    for (const int32_t id : brokers) folders.push_back(member(id).folder);
    const auto killed = cli::local::stop_brokers(folders, steady_clock::now() + stop_timeout);
    if (killed.empty()) return base::ok();
    return base::internal("broker " + cli::joined(killed) + " did not stop within " +
                          std::to_string(stop_timeout.count()) + " s");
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

base::Status LocalCluster::discard(const std::vector<int32_t>& brokers) {
    RETURN_IF_ERROR(lose_disks(brokers));
    absent_.insert(brokers.begin(), brokers.end());
    return base::ok();
}

/// Kills the brokers as simultaneously as possible.
base::Status LocalCluster::kill(const std::vector<int32_t>& brokers, Scope scope) {
    std::vector<cli::local::Process> ending;
    for (const int32_t id : brokers)
        if (const auto process = member(id).folder.process()) {
            signal(id, scope, SIGKILL).IgnoreError();  // it may have just exited
            ending.push_back(*process);
        }
    // Even its lowest-priority threads must run before it exits, which is slow on a busy machine.
    for (const cli::local::Process& one : ending)
        if (!cli::local::wait_until_gone(one, steady_clock::now() + stop_timeout))
            return base::internal("process " + std::to_string(one.pid) + " can't be killed");
    reap();
    return base::ok();
}

void LocalCluster::reap() {
    for (const auto& [process, status] : cli::local::reap_children())
        exit_statuses_[process] = status;
}

bool LocalCluster::was_killed_by_rule(int32_t broker) const {
    constexpr size_t lines = 20;
    const std::string tail = member(broker).folder.log_tail(launched_.at(broker).log_from, lines);
    return tail.find(broker::RuleFiles::kKillMessage) != std::string::npos;
}

base::Status LocalCluster::check_for_crashes() {
    for (const cli::local::Member& one : members_) {
        const int32_t id = one.folder.id();
        if (absent_.contains(id) || one.folder.process() || may_end_.contains(id) ||
            probe_failures_.contains(id) || has_refused_damage(id) || was_killed_by_rule(id))
            continue;
        may_end_.insert(id);
        reap();
        const auto ending = exit_statuses_.find(launched_.at(id).process.pid);
        const std::string how =
            ending == exit_statuses_.end() ? "" : ", by " + cli::local::ending_text(ending->second);
        constexpr size_t lines = 5;
        return base::internal("broker " + std::to_string(id) + " ended by itself" + how +
                              one.folder.log_tail(0, lines));
    }
    return base::ok();
}

base::Status LocalCluster::signal(int32_t broker, Scope scope, int number) const {
    const auto process = member(broker).folder.process();
    if (!process) return base::precondition("broker " + std::to_string(broker) + " does not run");
    return scope == Scope::machine ? cli::local::send_signal_to_group(*process, number)
                                   : cli::local::send_signal(*process, number);
}

base::Status LocalCluster::suspend(int32_t broker, Scope scope) const {
    RETURN_IF_ERROR(signal(broker, scope, SIGSTOP));
    const auto process = member(broker).folder.process();
    if (process && cli::local::wait_until_paused(*process, steady_clock::now() + stop_timeout))
        return base::ok();
    return base::precondition("broker " + std::to_string(broker) + " did not pause");
}

/// On a busy machine the last thread may stop seconds after the first. A pause of a given length
/// does not wait for that, or it would last longer.
base::Status LocalCluster::pause(const ActionRequest& request, Scope scope) const {
    for (const int32_t id : request.brokers)
        RETURN_IF_ERROR(request.seconds > 0 ? signal(id, scope, SIGSTOP) : suspend(id, scope));
    return base::ok();
}

base::Status LocalCluster::resume(const std::vector<int32_t>& brokers) const {
    for (const int32_t id : brokers) RETURN_IF_ERROR(signal(id, Scope::machine, SIGCONT));
    return base::ok();
}

base::Status LocalCluster::link(const ActionRequest& request) const {
    const cli::local::Faults faults(path_);
    for (const int32_t one : request.brokers)
        for (const int32_t other : request.others) {
            if (one == other) continue;
            const auto link = cli::local::Cut::between(one, other);
            RETURN_IF_ERROR(
                (request.action == FaultAction::cut ? faults.cut(link) : faults.heal(link))
                    .status());
        }
    return base::ok();
}

base::Status LocalCluster::set_shim_time(const ActionRequest& request) const {
    for (const int32_t id : request.brokers) {
        const ShimTime time =
            request.action == FaultAction::move_clock ? clock_offset(id) : dns_delay(id);
        RETURN_IF_ERROR(time.set(request.seconds));
    }
    return base::ok();
}

base::Status LocalCluster::inject_disk_fault(const ActionRequest& request) const {
    using Fault = cli::local::FaultyDisk::Fault;
    const Fault fault = request.action == FaultAction::slow_disk   ? Fault::slow
                        : request.action == FaultAction::fail_disk ? Fault::failed
                        : request.action == FaultAction::fill_disk ? Fault::full
                                                                   : Fault::full_for_metadata;
    const std::chrono::milliseconds delay(static_cast<int64_t>(request.seconds * 1000));
    for (const int32_t id : request.brokers) RETURN_IF_ERROR(disk(id).inject(fault, delay));
    return base::ok();
}

base::Status LocalCluster::free_disks(const std::vector<int32_t>& brokers) {
    using Fault = cli::local::FaultyDisk::Fault;
    for (const int32_t id : brokers) {
        const Fault fault = disk(id).fault();
        disk(id).heal();
        if (fault == Fault::failed) RETURN_IF_ERROR(kill({id}));
        if (fault == Fault::full_for_metadata) probe_failures_[id] = 0;
    }
    return base::ok();
}

/// For the last `seconds` before the loss, syncs take twice that long, so that much data is
/// unsynced.
base::Status LocalCluster::lose_power(const ActionRequest& request) {
    if (request.seconds > 0) {
        RETURN_IF_ERROR(
            inject_disk_fault({FaultAction::slow_disk, request.brokers, {}, request.seconds * 2}));
        std::this_thread::sleep_for(std::chrono::duration<double>(request.seconds));
    }
    RETURN_IF_ERROR(kill(request.brokers));
    RETURN_IF_ERROR(free_disks(request.brokers));
    for (const int32_t id : request.brokers) RETURN_IF_ERROR(disk(id).lose_power(random_()));
    return base::ok();
}

base::Status LocalCluster::execute(const ActionRequest& request) {
    RETURN_IF_ERROR(check_supported(request.action));
    // The id is needed once all brokers are down, when there is none to query.
    if (setup_.damages_disks && topic_id_.empty() && !request.topic.empty()) {
        ASSIGN_OR_RETURN(topic_id_, find_topic_id(request.topic));
    }
    for (const int32_t id : request.brokers) {
        probe_failures_.erase(id);  // the supervisor must not undo this action
        if (may_end(request.action)) may_end_.insert(id);
        if (request.action == FaultAction::launch) may_end_.erase(id);
    }
    return dispatch(request);
}

base::Status LocalCluster::dispatch(const ActionRequest& request) {
    switch (request.action) {
        case FaultAction::start:
            return start(request.brokers);
        case FaultAction::kill:
            return kill(request.brokers, Scope::process);
        case FaultAction::stop:
            return stop(request.brokers);
        case FaultAction::pause:
            return pause(request, Scope::process);
        case FaultAction::freeze_machine:
            return pause(request, Scope::machine);
        case FaultAction::resume:
            return resume(request.brokers);
        case FaultAction::cut:
        case FaultAction::join:
            return link(request);
        case FaultAction::slow_disk:
        case FaultAction::fail_disk:
        case FaultAction::fill_disk:
            return inject_disk_fault(request);
        case FaultAction::free_disk:
            return free_disks(request.brokers);
        case FaultAction::lose_power:
            return lose_power(request);
        case FaultAction::lose_disk:
            return lose_disks(request.brokers);
        case FaultAction::damage_log:
            for (const int32_t id : request.brokers) RETURN_IF_ERROR(damage_log(id, request.topic));
            return base::ok();
        case FaultAction::damage_metadata:
            for (const int32_t id : request.brokers) RETURN_IF_ERROR(damage_metadata(id));
            return base::ok();
        case FaultAction::fill_metadata:
            return fill_metadata(request);
        case FaultAction::move_clock:
        case FaultAction::slow_dns:
            return set_shim_time(request);
        case FaultAction::drop_requests:
        case FaultAction::drop_responses:
        case FaultAction::drop_large_packets:
        case FaultAction::free_network:
            return drop_packets(request);
        case FaultAction::large_requests:
            return send_requests(request);
        case FaultAction::silence:
            return silence(request.brokers);
        case FaultAction::launch:
            return launch(request.brokers);
        case FaultAction::back_up_disk:
            for (const int32_t id : request.brokers) RETURN_IF_ERROR(back_up(id));
            return base::ok();
        case FaultAction::restore_disk:
        case FaultAction::damage_disk:
            return damage_disks(request);
        case FaultAction::slow_network:
        case FaultAction::free_bandwidth:
            return throttle(request);
        case FaultAction::send_bulk:
        case FaultAction::send_imitations:
            return send_burst(request);
        case FaultAction::disconnect_bucket:
        case FaultAction::connect_bucket:
            return set_bucket_connected(request.action == FaultAction::connect_bucket);
        case FaultAction::back_up_cluster:
            return back_up_cluster(request);
        case FaultAction::add:
            for (const int32_t id : request.brokers) absent_.erase(id);
            return start(request.brokers);
        case FaultAction::remove:
            RETURN_IF_ERROR(stop(request.brokers));
            return discard(request.brokers);
        case FaultAction::destroy:
            return discard(request.brokers);
        case FaultAction::misconfigure:
            return misconfigure(request);
        case FaultAction::reconfigure:
            return reconfigure(request.brokers);
        case FaultAction::drain:
        case FaultAction::undrain:
        case FaultAction::decommission:
        case FaultAction::cancel_decommission:
        case FaultAction::unregister:
            return run_broker_command(request);
        case FaultAction::aim:
        case FaultAction::disarm:
            return rules_.execute(request);
        case FaultAction::start_program:
        case FaultAction::kill_program:
        case FaultAction::stop_program:
        case FaultAction::restart_program:
        case FaultAction::replace_program:
        case FaultAction::resume_program:
        case FaultAction::expire_sessions:
        case FaultAction::trim_input:
            break;  // Program executes these
    }
    return base::ok();
}

std::vector<int32_t> LocalCluster::ended() const {
    std::vector<int32_t> out = all();
    std::erase_if(out, [&](int32_t id) { return member(id).folder.process().has_value(); });
    return out;
}

base::Result<std::vector<Target::Data>> LocalCluster::end() {
    std::vector<Data> out;
    for (const int32_t id : all()) out.push_back({id, member(id).folder.data_path()});
    base::Status status = check_for_crashes();
    status.Update(stop(all()));
    RETURN_IF_ERROR(status);
    return out;
}

}  // namespace lab
