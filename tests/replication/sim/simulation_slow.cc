// Slow disks.
#include <algorithm>

#include "common/base/contains.h"
#include "tests/replication/sim/exemptions.h"
#include "tests/replication/sim/simulation.h"

namespace replica::sim {

namespace {
constexpr InstantMs kToReact = 3'000;
}  // namespace

/// A slow replica stays well within the lag limit, so only its pace can remove it.
void Simulation::enable_pace(Options& options) {
    options.lag_max_ms = 10 * kSlowSyncMs;
    options.slow_ms = kSlowSyncMs / 2;
    options.slow_for_ms = 2 * kSlowSyncMs;
    options.probation = {kMinProbationMs, 10 * kSlowSyncMs};
    options.max_pause_ms = 2 * kSlowSyncMs;
}

/// Disks turn slow and recover. Their brokers find out late, and are sometimes wrong.
void Simulation::slow_down_disks() {
    if (quiet_) return;
    Node& node = any();
    if (world_.chance(15)) {
        node.slow = !node.slow;
        totals_.slow_disks += node.slow ? 1 : 0;
    }
    if (world_.chance(40)) node.knows_slow = node.slow != world_.chance(10);
}

bool Simulation::is_in_full_strength() {
    const auto& row = metadata_->row();
    return row.isr.size() == row.replicas.size() && has_leader() &&
           std::ranges::all_of(cluster_->nodes(), [](const auto& entry) {
               return entry.second.up && !entry.second.stopping;
           });
}

/// Waits for that state to last: what was proposed before everything healed may still arrive.
bool Simulation::reaches_full_strength() {
    InstantMs since = world_.now();
    const bool reached = until(10 * kToReact, [&] {
        if (!is_in_full_strength()) since = world_.now();
        return world_.now() - since >= 500;
    });
    if (!reached) cluster_->ghost().fail("19: not all replicas are in sync");
    return reached;
}

void Simulation::drill_slow_disk() {
    if (!knobs_.durable || !reaches_full_strength()) return;
    const auto row = metadata_->row();
    Node& node = cluster_->node(row.replicas[world_.draw() % row.replicas.size()]);
    node.slow = true;
    // Only its own broker can find a leader slow.
    node.knows_slow = node.id == row.leader || node.id == row.replicas[0] || world_.chance(50);
    world_.trace("the disk of broker %d is slow", node.id.value);
    const auto is_in_sync = [&] { return base::contains(metadata_->row().isr, node.id); };
    const bool can_be_spared = std::ssize(row.isr) > std::max(metadata_->min_isr(), 2);
    const bool left = until(can_be_spared ? kToReact : kToReact / 4, [&] { return !is_in_sync(); });
    if (left != can_be_spared)
        cluster_->ghost().fail(left ? "27: a slow replica has left too few in sync"
                                    : "27: a slow replica stays in sync");
    const InstantMs left_at = world_.now();
    // Only the leader that has timed a follower knows that it is slow.
    if (left && until(kToReact / 4, is_in_sync) &&
        (node.knows_slow || metadata_->row().leader_epoch == row.leader_epoch)) {
        if (!node.knows_slow && world_.now() - left_at >= kMinProbationMs)
            exempt::probation_ended.apply();
        else cluster_->ghost().fail("27: a replica is back in sync while it is slow");
    }
    node.slow = node.knows_slow = false;
}

}  // namespace replica::sim
