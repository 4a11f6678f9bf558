#include "controller/balancer/sim/simulation.h"

#include <algorithm>

#include "common/base/contains.h"
#include "controller/balancer/actions.h"

namespace balancer::sim {

using base::BrokerId;
using base::contains;

std::optional<std::string> Simulation::run() {
    set_up();
    come_to_rest();
    run_scenario();
    come_to_rest();
    totals_.stalls += static_cast<uint64_t>(status_.stall_count);
    return failure_;
}

void Simulation::fail(const std::string& why) {
    world_.trace("FAILED: %s", why.c_str());
    if (!failure_) failure_ = why;
}

void Simulation::set_up() {
    racks_ = world_.chance(50) ? 0 : 2 + world_.below(2);
    max_moves_ = 1 + world_.below(4);
    replication_factor_ = world_.chance(60) ? 3 : 0;
    partition_bytes_ = world_.chance(50) ? mebibyte : 1024 * mebibyte;
    partition_inflow_ = world_.chance(70) ? 0 : mebibyte;
    cluster_.configure(-1, config::balancer_settle_ms, std::to_string(settle_ms));
    cluster_.configure(-1, config::balancer_failure_timeout_ms, std::to_string(failure_timeout_ms));
    cluster_.configure(-1, config::balancer_max_moves, std::to_string(max_moves_));
    if (world_.chance(15)) cluster_.configure(-1, "min.insync.replicas", "3");
    elect_new_controller();
    for (int64_t n = 3 + world_.below(4); n > 0; --n) add_broker();
    for (int64_t n = 1 + world_.below(4); n > 0; --n) create_topic();
}

void Simulation::tick(base::InstantMs elapsed_ms) {
    now_ += elapsed_ms;
    world_.step(now_);
    active_ = false;
    replicate();
    report_loads();
    balance();
}

bool Simulation::catches_up(const base::TopicPartition& id, const metadata::Partition& p,
                            BrokerId broker) {
    if (contains(p.isr, broker) || !image().active(broker) || p.is_offline(broker)) return false;
    active_ = true;
    if (world_.chance(60)) {
        copied_.erase({id, broker});
        return true;
    }
    if (contains(p.adding_replicas, broker)) {
        int64_t& copied = copied_[{id, broker}];
        copied += (partition_loads_.at(id).bytes - copied) / 3;
    }
    return false;
}

void Simulation::replicate() {
    controller::Records records;
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        if (p.leader == metadata::kNoBroker || p.isr.size() == p.replicas.size()) return;
        controller::Change change(p);
        for (const BrokerId broker : p.replicas)
            if (catches_up(id, p, broker)) change.isr.push_back(broker);
        if (change.isr == p.isr) return;
        const auto next = cluster_.decided(*image().topic(id.topic), p, std::move(change));
        controller::append_change(records, id.topic, p, next);
    });
    if (!records.empty()) cluster_.replay(std::move(records));
}

kafka::ReportLoadRequest Simulation::report_of(BrokerId broker) const {
    const Node& node = nodes_.at(broker);
    kafka::ReportLoadRequest report{.broker_id = broker.value,
                                    .disk_total_bytes = node.disk_bytes,
                                    .disk_free_bytes = node.disk_bytes - node.other_bytes};
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        if (!contains(p.replicas, broker)) return;
        const Load& load = partition_loads_.at(id);
        int64_t bytes = load.bytes;
        if (contains(p.adding_replicas, broker) && !contains(p.isr, broker)) {
            const auto copied = copied_.find({id, broker});
            bytes = copied == copied_.end() ? 0 : copied->second;
        }
        report.disk_free_bytes = std::max<int64_t>(0, report.disk_free_bytes - bytes);
        report.partitions.push_back(
            {id.topic, id.index, bytes, p.leader == broker ? load.bytes_in : 0, 0});
    });
    return report;
}

void Simulation::report_loads() {
    informed_ = true;
    for (const auto& [id, node] : nodes_) {
        if (!node.up) continue;
        if (node.muted || (faulty_ && world_.chance(10))) informed_ = false;
        else reports_[id] = std::make_shared<const kafka::ReportLoadRequest>(report_of(id));
    }
}

void Simulation::balance() {
    const Plan plan = planner_->plan(cluster_.image(), reports_, now_);
    ++totals_.plans;
    for (auto& [id, node] : nodes_) node.up_at_last_plan = node.up;
    if (plan.status.state != status_.state) active_ = true;
    status_ = plan.status;
    world_.trace("%s %s", status_.state.c_str(), status_.detail.c_str());
    if (faulty_ && world_.chance(5)) random_fault();
    const auto before = cluster_.image();
    auto actions = actions_of(cluster_.state(), plan);
    for (auto& action : actions) cluster_.replay(std::move(action.records));
    if (actions.empty()) {
        if (plan.departed.empty() || !is_current(plan, image())) return;
        const BrokerId id = plan.departed.front();
        if (nodes_.at(id).up || now_ - nodes_.at(id).down_since < settle_ms)
            fail("unregisters a broker that may only be restarting");
        cluster_.commit(*controller::unregister_broker(cluster_.state(), id));
        active_ = true;
        return;
    }
    active_ = true;
    for (const Cancellation& c : plan.cancellations) {
        world_.trace("cancels the move of %s: %s", name_of(c.partition).c_str(), c.cause.c_str());
        ++totals_.cancellations;
        check_change(*before, c.partition);
    }
    for (const Move& move : plan.starting) {
        world_.trace("%s: %d to %d, %s", name_of(move.partition).c_str(), move.from.value,
                     move.to.value, std::string(metadata::name(move.reason)).c_str());
        ++(move.leadership ? totals_.elections : totals_.moves);
        if (move.reason >= metadata::MoveReason::leader_traffic) ++totals_.swaps;
        copied_.erase({move.partition, move.to});
        check_change(*before, move.partition);
        check_reason(*before, move.partition, move);
        if (!move.leadership) check_target(*before, move.partition, move);
    }
}

void Simulation::come_to_rest() {
    // Longer than any of the planner's timers.
    constexpr base::InstantMs rest_ms = 24 * settle_ms;
    constexpr int max_ticks = 1500;
    faulty_ = false;
    gains_.clear();
    base::InstantMs active_at = now_;
    for (int n = 0; now_ - active_at < rest_ms && !failure_; ++n) {
        if (n == max_ticks) return fail("does not come to rest");
        tick(std::max(tick_ms, (now_ - active_at) / 2));
        if (active_) active_at = now_;
    }
    if (failure_) return;
    check_repaired();
    check_disks();
    if (!is_plain()) return;
    if (status_.state != kafka::BalanceStatus::balanced)
        fail("rests in the state " + status_.state);
    check_racks();
    check_even();
    check_traffic();
}

}  // namespace balancer::sim
