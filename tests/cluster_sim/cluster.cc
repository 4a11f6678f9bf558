#include "tests/cluster_sim/cluster.h"

#include "common/base/contains.h"
#include "spdlog/sinks/base_sink.h"
#include "spdlog/spdlog.h"

namespace cluster_sim {

namespace {

using std::chrono::milliseconds;

/// Prints the log lines of all nodes into the trace.
class TraceSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
  public:
    explicit TraceSink(const World& world) : world_(world) {}

  private:
    void sink_it_(const spdlog::details::log_msg& line) override {
        world_.trace("  %.*s", static_cast<int>(line.payload.size()), line.payload.data());
    }
    void flush_() override {}

    const World& world_;
};

broker::Settings settings_of(int id, const Scenario& scenario, Defences defences) {
    broker::Settings settings;
    settings.id = base::BrokerId{id};
    settings.cluster_id = "simulated";
    settings.cluster.broker = id < scenario.brokers;
    settings.log_dirs = {"/data"};
    settings.metadata_dir = "/data";
    settings.static_configs["balancer.enable"] = "false";
    settings.static_configs["remote.log.storage.system.enable"] = "true";
    settings.retention_check = milliseconds(5000);
    if (defences == Defences::on) return settings;
    settings.cluster.session = milliseconds(9000);
    settings.cluster.stall = std::chrono::hours(1);
    settings.cluster.slow_threshold = milliseconds(0);
    settings.static_configs["replica.slow.threshold.ms"] = "0";
    return settings;
}

}  // namespace

Cluster::Cluster(Scenario scenario, Defences defences, uint64_t seed, bool trace)
    : scenario_(std::move(scenario)),
      world_(seed, trace),
      network_(world_, static_cast<size_t>(scenario_.machines()),
               [this](int id) { return machine(id).responds(); }) {
    spdlog::set_default_logger(
        std::make_shared<spdlog::logger>("", std::make_shared<TraceSink>(world_)));
    spdlog::set_level(trace ? spdlog::level::info : spdlog::level::off);
    found(defences);
    tick();
    create_topics();
    run_while([this] {
        return std::ranges::any_of(producers_,
                                   [](const Producer& p) { return p.acknowledged().size() < 2; });
    });
    // The faults start on a round second, which makes traces easier to read.
    const InstantMs start = (world_.now() / 1000 + 1) * 1000;
    while (world_.step(start)) continue;
    began_at_ = start;
    for (size_t i = 0; i < scenario_.faults.size(); ++i) schedule(i);
}

Cluster::~Cluster() {
    spdlog::set_level(spdlog::level::off);
    for (auto& one : machines_)
        if (one->is_up()) one->crash(false);
}

void Cluster::found(Defences defences) {
    raft::Configuration configuration;
    for (int id = 0; id < scenario_.machines(); ++id) {
        machines_.push_back(std::make_unique<Machine>(network_, bucket_, machines_,
                                                      settings_of(id, scenario_, defences)));
        auto& members =
            base::contains(scenario_.voters, id) ? configuration.voters : configuration.learners;
        members[machine(id).member()] = std::to_string(id);
    }
    for (auto& one : machines_) one->found(configuration);
    for (auto& one : machines_) one->start();
}

void Cluster::create_topics() {
    run_while([this] {
        const auto controller = active_controller();
        if (!controller) return true;
        const auto& image = *machine(*controller).service()->image();
        for (int id = 0; id < scenario_.brokers; ++id)
            if (!image.active(base::BrokerId{id})) return true;
        return false;
    });
    kafka::CreateTopicsRequest request;
    for (const Topic& topic : scenario_.topics) {
        auto& entry = request.topics.emplace_back();
        entry.name = "t" + std::to_string(request.topics.size() - 1);
        entry.num_partitions = -1;
        entry.replication_factor = -1;
        entry.assignments = {{0, topic.replicas}};
        entry.configs = {{"min.insync.replicas", std::to_string(topic.min_isr)}};
        if (!topic.is_tiered) continue;
        entry.configs.insert(entry.configs.end(), {{"remote.storage.enable", "true"},
                                                   {"segment.bytes", "2048"},
                                                   {"local.retention.bytes", "1"},
                                                   {"file.delete.delay.ms", "0"}});
    }
    machine(0).link()->ask(request, milliseconds(10'000), machine(0).home(),
                           [this](const auto& outcome) {
                               CHECK(outcome.ok()) << outcome.error().message;
                               for (const auto& topic : outcome->response.topics) {
                                   CHECK(topic.error_code == kafka::ErrorCode::none)
                                       << topic.error_message.value_or("");
                                   producers_.emplace_back(world_, machines_, topic.topic_id);
                               }
                           });
    run_while([this] { return producers_.empty(); });
}

void Cluster::run_while(const std::function<bool()>& condition) {
    constexpr InstantMs max_start_ms = 60'000;
    while (condition()) CHECK(world_.step(max_start_ms)) << "the cluster does not start";
}

void Cluster::run_until(InstantMs ms) {
    while (world_.step(began_at_ + ms)) continue;
}

void Cluster::tick() {
    world_.after(Producer::kIntervalMs, [this] { tick(); });
    for (auto& one : machines_) one->dial_peers();
    for (auto& one : producers_) {
        one.tick(produces_);
        watcher_.tick(one);
    }
}

std::optional<int> Cluster::active_controller() {
    std::optional<int> found;
    raft::Term term = 0;
    for (const int id : scenario_.voters) {
        const auto* service = machine(id).service();
        if (!service || !service->standing().active || service->standing().term < term) continue;
        term = service->standing().term;
        found = id;
    }
    return found;
}

void Cluster::schedule(size_t index) {
    const Fault& fault = scenario_.faults[index];
    world_.after(fault.start_ms, [this, index] {
        Fault& begun = scenario_.faults[index];
        std::ranges::replace(begun.targets, Fault::kActiveController,
                             active_controller().value_or(scenario_.voters.front()));
        world_.trace("FAULT %s", describe(begun).c_str());
    });
    const InstantMs end_ms = fault.start_ms + fault.length_ms;
    for (InstantMs ms = fault.start_ms; ms <= end_ms; ++ms)
        if (ms == fault.start_ms || fault.is_on_at(ms) != fault.is_on_at(ms - 1))
            world_.after(ms, [this] { world_.after(0, [this] { apply_faults(); }); });
}

void Cluster::apply_to_links(const Fault& fault, int target) {
    for (int peer = 0; peer < scenario_.machines(); ++peer) {
        if (peer == target || (!fault.peers.empty() && !base::contains(fault.peers, peer)))
            continue;
        Link& link = network_.link(target, peer);
        if (fault.kind == Fault::cut) link.is_down = true;
        if (fault.kind == Fault::large_packets_lost) link.drops_large_packets = true;
        if (fault.kind == Fault::limited_rate) link.bytes_per_s = fault.amount;
        if (fault.kind != Fault::lossy) continue;
        link.loss_percent = fault.amount;
        link.delay_ms = 2 * fault.amount;
    }
}

/// Works out the state of everything from all faults that are on, so that they may overlap.
void Cluster::apply_faults() {
    world_.trace("FAULTS CHANGE");
    network_.heal();
    for (auto& one : machines_) {
        std::set<Fault::Kind> kinds;
        DiskCondition disk;
        for (const Fault& fault : scenario_.faults) {
            if (!fault.is_on_at(now()) || !base::contains(fault.targets, one->id())) continue;
            kinds.insert(fault.kind);
            if (fault.kind == Fault::slow_disk) disk.sync_ms = fault.amount;
            if (fault.is_of_links()) apply_to_links(fault, one->id());
        }
        disk.writes_hang = kinds.contains(Fault::hung_writes);
        disk.syncs_hang = disk.writes_hang || kinds.contains(Fault::hung_syncs);
        one->disk_condition() = disk;
        const bool is_down = kinds.contains(Fault::crash) || kinds.contains(Fault::power_loss);
        if (is_down && one->is_up()) one->crash(kinds.contains(Fault::power_loss));
        if (!is_down && !one->is_up()) one->start();
        if (!is_down) one->set_paused(kinds.contains(Fault::pause));
    }
    for (auto& one : machines_) one->dial_peers();
}

InstantMs Cluster::outage_ms(size_t topic) const {
    constexpr InstantMs tolerated_ms = 1000;
    InstantMs total = 0, last = began_at_;
    for (const auto& acknowledgement : producer(topic).acknowledged()) {
        total += std::max<InstantMs>(acknowledgement.at - last - tolerated_ms, 0);
        last = std::max(last, acknowledgement.at);
    }
    return total;
}

}  // namespace cluster_sim
