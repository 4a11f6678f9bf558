// Damage to the disks of stopped nodes, and the guarantee that covers it.
#include <algorithm>

#include "tests/replication/sim/simulation.h"

namespace replica::sim {

namespace {

/// Three session timeouts, as the majority is silent at first, plus a few round trips.
constexpr InstantMs kToRecover = 1'300;
constexpr InstantMs kToCatchUp = 5'000;

}  // namespace

void Simulation::harm(Node& node) {
    if (!node.log) return;
    // Usually only one node is damaged at a time, which is what the guarantee covers.
    const bool another = std::ranges::any_of(cluster_->nodes(), [&](const auto& other) {
        return other.second.harmed && other.first != node.id;
    });
    if (another && !world_.chance(10)) return;
    ++totals_.harms;
    const int64_t kind = world_.below(5);
    const auto backup = backups_.find(node.id);
    if (kind == 0 && backup != backups_.end()) return cluster_->restore(node, backup->second);
    if (kind == 1) {
        world_.trace("broker %d can't open its log", node.id.value);
        node.unreadable = true;
        return;
    }
    const Offset records = node.log->end() - node.log->start();
    const Offset lost = world_.below(1 + (kind == 2 ? records : std::min<Offset>(records, 10)));
    // A clean stop records the log end offset.
    cluster_->damage(node, node.log->end() - lost, node.clean_epoch >= 0 || world_.chance(50));
    // Only in the drill: corrupting the only complete replica would need an operator to recover.
    if (!quiet_ || kind != 4) return;
    node.log->corrupt_last_epoch();
    // Below the recovery point, the stored epochs are used instead of those in the batches.
    node.stored_high_watermark = std::min(node.stored_high_watermark, node.log->end() - 1);
}

/// Takes backups, and repairs unreadable logs or replaces them if other replicas are complete.
void Simulation::look_after_disks() {
    Node& node = any();
    if (!node.log) return;
    if (!quiet_ && world_.chance(20)) {
        backups_.erase(node.id);
        backups_.emplace(node.id, cluster_->back_up(node));
    }
    if (!node.unreadable || !(quiet_ || world_.chance(30))) return;
    const auto to = metadata_->assignment(node.id, node.image);
    const auto others =
        std::ranges::count_if(to.row.isr, [&](BrokerId id) { return id != node.id; });
    const bool spared = node.up && to.row.leader != node.id && others >= std::max(to.min_isr, 1);
    cluster_->reopen(node, spared && world_.chance(70));
}

/// A healthy cluster under load loses power. One node stays down, or is damaged and returns at any
/// time. The others must elect a leader soon, and the ghost checks that nothing is lost.
void Simulation::drill() {
    const auto replicas = metadata_->row().replicas;
    if (!metadata_->log_reports() || !knobs_.durable || knobs_.unclean || replicas.size() < 3 ||
        metadata_->min_isr() < 2)
        return;
    ++totals_.drills;
    auto& ghost = cluster_->ghost();
    producing_ = true;
    if (!until(world_.now() + 20 + world_.below(100))) return;
    const BrokerId odd = replicas[static_cast<size_t>(world_.below(std::ssize(replicas)))];
    const bool dark = world_.chance(50);
    world_.trace("drill: all lose power, broker %d %s", odd.value,
                 dark ? "stays dark" : "is damaged");
    for (auto& [id, node] : cluster_->nodes()) {
        if (node.up) crash(node, false);
        if (id == odd && dark) continue;
        if (id == odd) harm(node);
        restart_later(id);
    }
    const auto others_run = [&] {
        return std::ranges::all_of(
            replicas, [&](BrokerId id) { return (id == odd && dark) || cluster_->node(id).up; });
    };
    if (!until(kToCatchUp, others_run)) return;
    if (!until(dark ? kToRecover : kToCatchUp, [this] { return has_leader(); }))
        ghost.fail("25: no leader, though a majority with the records runs");
    if (dark) restart_later(odd);
    producing_ = false;
    if (!until(kToCatchUp, [this] { return settled(); }))
        ghost.fail("19: not all replicas have all");
}

}  // namespace replica::sim
