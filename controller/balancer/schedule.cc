#include "controller/balancer/schedule.h"

#include <algorithm>

#include "common/base/contains.h"

namespace balancer {

namespace {

using metadata::MoveReason;

bool moves_leadership(MoveReason reason) {
    return reason == MoveReason::leader_count || reason == MoveReason::leader_traffic;
}

/// Each election makes the partition's clients retry, so a run elects only for a small share.
int64_t max_elections(const Model& model) {
    return std::max<int64_t>(2, std::ssize(model.partitions) / 200);
}

}  // namespace

Schedule::Schedule(Model& model, const Settings& settings, int32_t max_moves)
    : model_(model),
      settings_(settings),
      max_moves_(max_moves),
      sending_(model.brokers.size()),
      receiving_(model.brokers.size()),
      elections_left_(max_elections(model)) {
    for (const Partition& p : model.partitions) {
        if (!p.busy || p.leader == no_leader) continue;
        for (const auto id : p.row->adding_replicas) {
            const BrokerIndex to = model.index_of(id);
            if (base::contains(p.row->isr, id) || !model.brokers[to].up || !p.has(to)) continue;
            copying_ = copying_ || p.row->move != MoveReason::none;
            ++receiving_[to];
            ++sending_[p.leader];
        }
    }
}

bool Schedule::has_capacity(const Step& step) const {
    if (moves_leadership(step.reason)) return elections_left_ > 0;
    const auto leader = model_.partitions[step.partition].leader;
    return receiving_[step.to] < max_moves_ && sending_[leader] < max_moves_;
}

void Schedule::add(std::span<const Step> steps) {
    const bool repair = metadata::is_repair(steps.front().reason);
    const bool ready = std::ranges::all_of(steps, [&](const Step& step) {
        return !model_.partitions[step.partition].busy && has_capacity(step);
    });
    const bool starts = settings_.enabled && ready && (repair || !held_);
    if (!starts) held_ = true;
    for (const Step& step : steps) apply(step, starts);
}

void Schedule::amend(const Step& step) { apply(step, settings_.enabled && has_capacity(step)); }

void Schedule::apply(const Step& step, bool starts) {
    const Partition& p = model_.partitions[step.partition];
    const bool leadership = moves_leadership(step.reason);
    if (leadership) model_.set_preferred_leader(step.partition, step.to);
    else model_.move_replica(step.partition, step.from, step.to);
    Move move{.partition = model_.id_of(p),
              .from = model_.brokers[step.from].id,
              .to = model_.brokers[step.to].id,
              .reason = step.reason,
              .leadership = leadership,
              .bytes = leadership ? 0 : p.bytes};
    for (const BrokerIndex b : p.replicas) move.replicas.push_back(model_.brokers[b].id);
    (starts ? starting : later).push_back(std::move(move));
    if (!starts) return;
    if (leadership) {
        --elections_left_;
        return;
    }
    ++receiving_[step.to];
    ++sending_[p.leader];
}

void Schedule::defer(const Partition& p) {
    ++deferred_count;
    deferred_bytes += p.bytes;
}

void Schedule::stall(const Partition& p, BrokerIndex broker, std::string_view constraint,
                     std::string message) {
    constexpr int32_t max_listed = 100;
    if (stall_count++ >= max_listed) return;
    stalls.push_back({.topic = model_.topics[p.topic].row->name,
                      .partition = p.row->index,
                      .broker = model_.brokers[broker].id.value,
                      .constraint = std::string(constraint),
                      .message = std::move(message)});
}

bool Schedule::fits(const Partition& p, BrokerIndex to, double max_usage) const {
    const Broker& broker = model_.brokers[to];
    return !broker.disk || broker.peak_usage(p.bytes) <= max_usage;
}

bool Schedule::has_spare_room(const Partition& p, BrokerIndex from, BrokerIndex to) const {
    if (fits(p, to, settings_.max_disk_usage - spare_room_margin)) return true;
    // Among disks that are equally full, as when brokers share one, a move does no harm.
    constexpr double equal = 0.01;
    const Broker& source = model_.brokers[from];
    if (!source.disk) return false;
    const bool as_full = model_.brokers[to].final_usage() + equal >= source.final_usage();
    const double limit =
        as_full ? max_repair_usage : std::min(settings_.max_disk_usage, max_repair_usage);
    return fits(p, to, std::min(source.final_usage() + equal, limit));
}

bool Schedule::may_move(const Partition& p, BrokerIndex from, BrokerIndex to) const {
    return p.movable && !p.has(to) && model_.keeps_racks(p, from, to) &&
           has_spare_room(p, from, to);
}

}  // namespace balancer
