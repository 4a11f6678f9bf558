#include "tests/cluster_sim/machine.h"

#include "broker/membership/call_outcome.h"
#include "controller/quorum/wire.h"

namespace cluster_sim {

using controller::rpc::Call;
using controller::rpc::CallResult;

Machine::Machine(Network& network, Bucket& bucket, Machines& all, broker::Settings settings)
    : network_(network), bucket_(bucket), all_(all), settings_(std::move(settings)) {
    CHECK(disk_->make_directories(settings_.log_dirs.front()).ok());
    CHECK(disk_->sync_directory("/").ok());
}

Machine::~Machine() { CHECK(!is_up()); }

quorum::LogStore::Opened Machine::open_log(storage::Store& store) {
    quorum::LogStore::Options options;
    options.id = id();
    options.cluster_id = settings_.cluster_id;
    options.draw = [this] { return network_.world().draw(); };
    auto opened = quorum::LogStore::open(store, std::move(options));
    CHECK(opened.ok()) << opened.status();
    return *std::move(opened);
}

raft::Member Machine::member() { return open_log(*store_).log->self(); }

void Machine::found(const raft::Configuration& configuration) {
    CHECK(open_log(*store_).log->found(settings_.cluster_id, configuration).ok());
}

void Machine::start() {
    has_power_ = true;
    node_ = std::make_unique<Node>(network_.world(), disk_condition_);
    node_->disk = with_delays(*disk_, node_->delays);
    node_->store = with_delays(*store_, node_->delays);
    node_->member_shards = node_->process.start_threads(2);
    node_->shards = node_->process.start_threads(11);
    home().post([this] { open(); });
}

controller::Service::Options Machine::service_options() {
    controller::Service::Options options;
    options.id = settings_.id;
    options.static_configs = settings_.static_configs;
    options.session_ms = settings_.cluster.session.count();
    options.slow_ms = settings_.cluster.slow_threshold.count();
    options.draw = [this] { return network_.world().draw(); };
    options.send = [this](raft::Message message) { send(std::move(message)); };
    options.features_of = [](const raft::Member&) { return metadata::supported_features(); };
    options.is_gone = [this](base::BrokerId other) { return node_->gone.contains(other.value); };
    options.on_standing = [this](const quorum::Standing& now) {
        if (now.active) network_.world().trace("controller %d is active", id());
        node_->link->standing_changed(now);
    };
    options.on_failure = [](const base::Status& why) { CHECK(false) << why; };
    return options;
}

void Machine::open() {
    Node& node = *node_;
    auto log = open_log(*node.store);
    if (node.process.is_killed()) return;
    node.service = std::make_unique<controller::Service>(*node.member_shards, home(),
                                                         std::move(log), service_options());
    node.link = std::make_unique<broker::ControllerLink>(
        home(), *node.service, static_cast<CallSender*>(this), settings_.cluster_id, settings_.id);
    node.service->start();
    if (!settings_.cluster.broker) return;
    const auto find_streams = [&all = all_](int id) {
        Machine& machine = *all.at(static_cast<size_t>(id));
        return machine.broker() ? &machine.broker()->streams() : nullptr;
    };
    node.broker = std::make_unique<Broker>(
        Broker::Surroundings{settings_, network_, home(), *node.shards, *node.disk, *node.store,
                             *node.service, *node.link, find_streams},
        broker::BucketSetup{true, node.process.start_threads(2), bucket_.connect(), {}});
    node.broker->join();
}

void Machine::crash(bool loses_power) {
    const uint64_t seed = network_.world().draw();
    auto disk = loses_power ? disk_->after_power_loss(seed) : disk_->after_process_crash();
    auto store = loses_power ? store_->after_power_loss(seed) : store_->after_process_crash();
    has_power_ = !loses_power;
    node_->process.kill();
    if (node_->link) node_->link->stop();
    if (node_->service) node_->service->stop([] {});
    node_->broker.reset();
    node_.reset();
    disk_ = std::move(disk);
    store_ = std::move(store);
}

void Machine::dial_peers() {
    if (!service()) return;
    for (const auto& [member, address] : service()->configuration().members()) {
        const Machine& other = peer(member.id);
        if (member.id == id() || network_.link(id(), member.id).is_down) continue;
        if (other.is_up()) node_->gone.erase(member.id);
        if (other.is_up() || !other.has_power_) continue;
        node_->gone.insert(member.id);
        home().post([this, gone = member] { service()->process_gone(gone); });
    }
}

std::shared_ptr<Connection> Machine::connection(std::map<int, std::shared_ptr<Connection>>& open,
                                                int to, base::Function<void()> on_closed) {
    auto& found = open[to];
    if (!found || found->is_closed())
        found = Connection::open(network_, id(), to, std::move(on_closed));
    return found;
}

void Machine::send(raft::Message message) {
    Machine& to = peer(message.to.id);
    const size_t bytes = quorum::wire_bytes(message);
    connection(node_->raft_connections, to.id())
        ->send(id(), bytes, [&to, message = std::move(message)]() mutable {
            if (!to.service()) return;
            to.home().post([&to, message = std::move(message)]() mutable {
                to.node_->gone.erase(message.from.id);
                to.service()->receive(std::move(message));
            });
        });
}

void Machine::call(const std::string&, int32_t to, const Call& request,
                   std::chrono::milliseconds timeout, CallDone done) {
    const uint64_t number = ++calls_;
    node_->calls[number] = {to, std::move(done), home().after(timeout, [this, number] {
                                finish_call(number, absl::DeadlineExceededError("timed out"));
                            })};
    const auto via = connection(node_->call_connections, to, [this, to] { fail_calls(to); });
    via->send(id(), request.body.size(), [this, to, request, weak = std::weak_ptr(via), number] {
        if (peer(to).service()) peer(to).serve_call(request, weak.lock(), number);
        else home().post([this, number] { finish_call(number, base::unavailable("refused")); });
    });
}

void Machine::serve_call(const Call& request, const std::shared_ptr<Connection>& via,
                         uint64_t number) {
    Machine& caller = peer(request.from.value);
    auto respond = [this, &caller, weak = std::weak_ptr(via), number](broker::CallOutcome outcome) {
        const auto connection = weak.lock();
        if (!connection || node_->process.is_killed()) return;
        const CallResult result = broker::call_result(std::move(outcome));
        connection->send(id(), result.body.size(), [&caller, number, result] {
            caller.home().post([&caller, number, result] { caller.finish_call(number, result); });
        });
    };
    home().post([this, request, respond] {
        service()->call({static_cast<kafka::ApiKey>(request.api_key), request.api_version,
                         request.body, request.requester},
                        respond);
    });
}

void Machine::fail_calls(int to) {
    for (const auto& [number, pending] : node_->calls)
        if (pending.to == to)
            home().post([this, failed = number] {
                finish_call(failed, base::unavailable("connection closed"));
            });
}

void Machine::finish_call(uint64_t number, base::Result<CallResult> result) {
    if (auto call = node_->calls.extract(number)) call.mapped().done(std::move(result));
}

}  // namespace cluster_sim
