#include <algorithm>
#include <iterator>

#include "common/base/contains.h"
#include "common/config/broker_options.h"
#include "controller/balancer/sim/simulation.h"

namespace balancer::sim {

using base::BrokerId;

void Simulation::run_scenario() {
    switch (world_.below(8)) {
        case 0:
            return scale_up();
        case 1:
            return rolling_restart();
        case 2:
            return cut_off_rack();
        case 3:
            return stop(any_broker());
        case 4:
            return fill_disk(any_broker());
        default:
            return random_faults();
    }
}

/// Copies hardly more replicas than the new brokers end up with.
void Simulation::scale_up() {
    const auto first_new = static_cast<int32_t>(nodes_.size());
    const Totals before = totals_;
    for (int64_t n = 1 + world_.below(3); n > 0; --n) {
        add_broker();
        tick();
    }
    come_to_rest();
    if (racks_ > 0 || !is_plain() || totals_.swaps > before.swaps) return;
    uint64_t needed = 0;
    each_partition([&](const auto&, const metadata::Partition& p) {
        for (const BrokerId id : p.replicas) needed += id.value >= first_new ? 1 : 0;
    });
    const uint64_t moved = totals_.moves - before.moves;
    // Evening out each topic may take a few moves among old brokers that had uneven counts of it.
    const uint64_t among_old = first_new == 3 && replication_factor_ == 3 ? 0 : 3;
    if (moved > needed + needed / 10 + among_old)
        fail("has moved " + std::to_string(moved) + " replicas where " + std::to_string(needed) +
             " would do");
}

void Simulation::rolling_restart() {
    const uint64_t moves = totals_.moves - totals_.swaps;
    for (const auto& [id, node] : nodes_) {
        cluster_.configure(id.value, config::kDrained, "true");
        tick();
        stop(id);
        for (int64_t n = world_.below(failure_timeout_ms / tick_ms); n > 0; --n) tick();
        start(id);
        for (int64_t n = 1 + world_.below(6); n > 0; --n) tick();
    }
    if (totals_.moves - totals_.swaps > moves) fail("has moved replicas in a rolling restart");
}

void Simulation::cut_off_rack() {
    const std::string rack = nodes_.at(any_broker()).rack;
    std::vector<BrokerId> silent;
    for (const auto& [id, node] : nodes_)
        if (node.rack == rack && (racks_ > 0 || id.value % 2 == 0)) silent.push_back(id);
    for (const BrokerId id : silent) stop(id);
    for (int n = 0; n < 10; ++n) tick(60'000);
    for (const BrokerId id : silent) start(id);
}

void Simulation::random_faults() {
    faulty_ = true;
    for (int64_t n = 5 + world_.below(40); n > 0 && !failure_; --n) {
        if (world_.chance(35)) random_fault();
        tick();
    }
    cluster_.configure(-1, config::balancer_enable, "true");
    for (auto& [id, node] : nodes_) {
        node.muted = node.muted && world_.chance(30);
        if (!node.up && world_.chance(60)) start(id);
        if (world_.chance(90)) cluster_.configure(id.value, config::kDrained, std::nullopt);
    }
}

void Simulation::random_fault() {
    gains_.clear();
    const BrokerId id = any_broker();
    switch (world_.below(14)) {
        case 0:
            return add_broker();
        case 1:
            return create_topic();
        case 2:
        case 3:
            return toggle(id, config::broker_leaving, "true");
        case 4:
            return toggle(id, config::cordoned_log_dirs, config::all_log_dirs);
        case 5:
            return toggle(id, config::kDrained, "true");
        case 6:
            return reassign_as_operator();
        case 7:
            return lose_log();
        case 8:
            return fill_disk(id);
        case 9:
            return elect_new_controller();
        case 10:
            nodes_.at(id).muted = true;
            return cluster_.configure(-1, config::balancer_enable,
                                      world_.chance(30) ? "false" : "true");
        default:
            return nodes_.at(id).up ? stop(id) : start(id);
    }
}

void Simulation::add_broker() {
    const BrokerId id{static_cast<int32_t>(nodes_.size())};
    Node& node = nodes_[id];
    if (racks_ > 0) node.rack = "rack" + std::to_string(id.value % racks_);
    node.disk_bytes = 400 * partition_bytes_;
    start(id);
}

void Simulation::create_topic() {
    const std::string name = "t" + std::to_string(topics_++);
    const auto replicas =
        static_cast<int16_t>(replication_factor_ > 0 ? replication_factor_ : 1 + world_.below(3));
    if (cluster_.create(name, static_cast<int32_t>(1 + world_.below(10)), replicas) !=
        kafka::ErrorCode::none)
        return;
    world_.trace("creates %s", name.c_str());
    informed_ = false;
    const auto topic = image().topic(name);
    for (const auto& p : topic->partitions) {
        const auto skewed = [&](int64_t typical) {
            return typical * (50 + world_.below(100)) / 100 * (world_.chance(20) ? 5 : 1);
        };
        const int64_t bytes = skewed(partition_bytes_);
        partition_loads_[{topic->id, p->index}] = {bytes, skewed(partition_inflow_)};
    }
}

void Simulation::start(BrokerId id) {
    world_.trace("starts broker %d", id.value);
    Node& node = nodes_.at(id);
    node.up = true;
    reports_.erase(id);
    brokers_changed_at_ = now_;
    cluster_.start(id.value, node.rack);
}

void Simulation::stop(BrokerId id) {
    world_.trace("stops broker %d", id.value);
    Node& node = nodes_.at(id);
    node.up = false;
    if (node.up_at_last_plan) node.down_since = now_;
    brokers_changed_at_ = now_;
    cluster_.stop(id.value);
}

void Simulation::toggle(BrokerId id, const char* option, const char* value) {
    if (image().broker(id) == nullptr) return;
    const bool was_set = image().broker_configs(id).contains(option);
    world_.trace("%s %s of broker %d", was_set ? "clears" : "sets", option, id.value);
    cluster_.configure(id.value, option,
                       was_set ? std::nullopt : std::optional<std::string>(value));
}

void Simulation::reassign_as_operator() {
    const auto id = any_partition();
    if (!id) return;
    const metadata::Partition& p = *image().partition(*id);
    std::vector<int32_t> target;
    for (const BrokerId replica : controller::without(p.replicas, p.adding_replicas))
        target.push_back(replica.value);
    const int32_t other = any_broker().value;
    if (!base::contains(target, other)) target.back() = other;
    world_.trace("an operator moves %s to broker %d", name_of(*id).c_str(), other);
    cluster_.reassign(image().topic(id->topic)->name, id->index, target);
}

void Simulation::lose_log() {
    const auto id = any_partition();
    if (!id) return;
    const metadata::Partition& p = *image().partition(*id);
    const BrokerId broker = p.replicas.back();
    if (p.leader == broker || p.is_offline(broker) || !image().active(broker)) return;
    world_.trace("broker %d loses the log of %s", broker.value, name_of(*id).c_str());
    controller::Change change(p);
    std::erase(change.isr, broker);
    change.offline.push_back(broker);
    controller::Records records;
    controller::append_change(records, id->topic, p,
                              cluster_.decided(*image().topic(id->topic), p, change));
    cluster_.replay(std::move(records));
}

void Simulation::fill_disk(BrokerId id) {
    Node& node = nodes_.at(id);
    const double percent = 78 + static_cast<double>(world_.below(18));
    const auto more =
        static_cast<int64_t>((percent / 100 - usage(id)) * static_cast<double>(node.disk_bytes));
    node.other_bytes = std::max<int64_t>(0, node.other_bytes + more);
    informed_ = false;
    world_.trace("the disk of broker %d is %.0f %% full", id.value, percent);
}

void Simulation::elect_new_controller() {
    world_.trace("a new controller");
    planner_ = std::make_unique<Planner>(config::Configs{}, BrokerId{0});
    reports_.clear();
}

BrokerId Simulation::any_broker() {
    return BrokerId{static_cast<int32_t>(world_.below(std::ssize(nodes_)))};
}

std::optional<base::TopicPartition> Simulation::any_partition() {
    if (partition_loads_.empty()) return std::nullopt;
    return std::next(partition_loads_.begin(), world_.below(std::ssize(partition_loads_)))->first;
}

}  // namespace balancer::sim
