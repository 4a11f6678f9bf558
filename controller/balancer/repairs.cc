#include <algorithm>
#include <set>
#include <string>
#include <tuple>

#include "common/base/contains.h"
#include "controller/balancer/goals.h"

namespace balancer {

namespace {

using metadata::MoveReason;

/// Whether so many brokers are down together that the network is the more likely cause: all of a
/// rack that has several, or over 40 % of the cluster.
bool is_mass_outage(const Model& model) {
    std::vector<int> up_in_rack(model.racks), down_in_rack(model.racks);
    int up = 0, down = 0;
    for (const Broker& b : model.brokers) {
        if (!b.registered || (!b.up && (b.leaving || b.replicas.empty()))) continue;
        ++(b.up ? up_in_rack : down_in_rack)[b.rack];
        ++(b.up ? up : down);
    }
    for (uint32_t rack = 0; rack < model.racks; ++rack)
        if (down_in_rack[rack] > 1 && up_in_rack[rack] == 0) return true;
    return down > 1 && down * 10 > (up + down) * 4;
}

class Repairs {
  public:
    Repairs(Schedule& schedule, const IsLost& is_lost)
        : schedule_(schedule),
          model_(schedule.model()),
          is_lost_(is_lost),
          mass_outage_(is_mass_outage(model_)),
          any_away_(std::ranges::any_of(model_.brokers, [](const Broker& b) {
              return !b.cordoned && !b.dead && !b.is_target();
          })) {}

    void plan() {
        std::vector<Step> needed = needed_steps();
        std::ranges::stable_sort(needed, {}, [&](const Step& step) {
            return std::tuple(model_.partitions[step.partition].row->isr.size(), step.reason);
        });
        for (const Step& step : needed) repair(step);
        for (const Partition& p : model_.partitions)
            if (p.reassigning && p.leader == no_leader && p.row->move != MoveReason::none)
                schedule_.stall(p, model_.index_of(p.row->removing_replicas.back()), "no-leader",
                                "its move has no leader to copy from: start one of its brokers");
    }

  private:
    MoveReason reason_for(const Partition& p, BrokerIndex b) const {
        const Broker& broker = model_.brokers[b];
        if (broker.leaving) return MoveReason::broker_leaving;
        if (broker.dead) return MoveReason::broker_dead;
        return !p.all_in_sync && is_lost_(p, b) ? MoveReason::replica_offline : MoveReason::none;
    }

    /// Without their targets.
    std::vector<Step> needed_steps() const {
        std::vector<Step> out;
        for (PartitionIndex i = 0; i < model_.partitions.size(); ++i) {
            const Partition& p = model_.partitions[i];
            const size_t first = out.size();
            for (const BrokerIndex b : p.replicas)
                if (const auto reason = reason_for(p, b); reason != MoveReason::none)
                    out.push_back({.partition = i, .from = b, .reason = reason});
            // One replica of a partition moves at a time: a missing one before one that is in sync.
            std::stable_partition(
                out.begin() + static_cast<ptrdiff_t>(first), out.end(), [&](const Step& step) {
                    return !base::contains(p.row->isr, model_.brokers[step.from].id);
                });
        }
        return out;
    }

    void repair(Step step) {
        const Partition& p = model_.partitions[step.partition];
        if (p.row->is_reassigning() && p.row->move == MoveReason::none)
            return stall(step, "reassignment",
                         "an operator's reassignment keeps it there: wait for it, or cancel it");
        if (p.leader == no_leader)
            return stall(step, "no-leader",
                         "the partition has no leader to copy from: start one of its brokers");
        if (mass_outage_ && step.reason == MoveReason::broker_dead &&
            model_.brokers[step.from].registered)
            return stall(step, "mass-outage",
                         "a whole rack or over 40 % of the brokers are down, which is more likely "
                         "the network: if they are gone for good, unregister them");
        if (schedule_.is_full()) return schedule_.defer(p);
        const auto to = choose_target(step);
        if (!to) return;
        step.to = *to;
        if (is_blocked(p) && amended_.insert(step.partition).second) schedule_.amend(step);
        else schedule_.add(step);
    }

    std::optional<BrokerIndex> choose_target(const Step& step) {
        const Partition& p = model_.partitions[step.partition];
        bool any = false;
        const auto best_within = [&](double max_usage) {
            return best_target(model_, p, step.from, [&](BrokerIndex b) {
                any = true;
                return schedule_.fits(p, b, max_usage);
            });
        };
        auto to = best_within(std::min(schedule_.settings().max_disk_usage, max_repair_usage));
        if (!to || !model_.keeps_racks(p, step.from, *to)) to = best_within(max_repair_usage);
        if (!to && any)
            stall(step, "no-room", "no other broker has room for it: add disk space or a broker");
        else if (!to)
            stall(step, "no-broker",
                  "every broker that takes replicas has one already: add a broker, or start one");
        else if (any_away_ && base::contains(p.row->isr, model_.brokers[step.from].id) &&
                 !model_.keeps_racks(p, step.from, *to))
            stall(step, "rack",
                  "it would be in fewer racks while other brokers are down or drained: start them");
        else return to;
        return std::nullopt;
    }

    /// Whether the move in progress copies nothing any more, but can't complete: too few replicas
    /// are in sync, or its target is gone and it can't be cancelled.
    bool is_blocked(const Partition& p) const {
        return p.row->is_reassigning() &&
               std::ranges::all_of(p.row->adding_replicas, [&](base::BrokerId id) {
                   const BrokerIndex b = model_.index_of(id);
                   return base::contains(p.row->isr, id) ||
                          base::contains(p.row->removing_replicas, id) || model_.brokers[b].dead ||
                          (!model_.brokers[b].up && model_.brokers[b].leaving) || is_lost_(p, b);
               });
    }

    void stall(const Step& step, std::string_view constraint, std::string_view remedy) {
        schedule_.stall(
            model_.partitions[step.partition], step.from, constraint,
            std::string(metadata::describe(step.reason)) + ", but " + std::string(remedy));
    }

    Schedule& schedule_;
    const Model& model_;
    const IsLost& is_lost_;
    const bool mass_outage_;
    const bool any_away_;
    std::set<PartitionIndex> amended_;
};

}  // namespace

void plan_repairs(Schedule& schedule, const IsLost& is_lost) { Repairs(schedule, is_lost).plan(); }

std::optional<BrokerIndex> best_target(const Model& model, const Partition& p, BrokerIndex from,
                                       const std::function<bool(BrokerIndex)>& accepts) {
    std::optional<BrokerIndex> best;
    std::tuple<bool, size_t, size_t, int64_t> best_rank;
    for (BrokerIndex b = 0; b < model.brokers.size(); ++b) {
        const Broker& broker = model.brokers[b];
        if (!broker.is_target() || p.has(b)) continue;
        // A replica that is on its way out may stay instead, if it is in sync.
        if (p.reassigning && base::contains(p.row->removing_replicas, broker.id) &&
            !base::contains(p.row->isr, broker.id))
            continue;
        if (!accepts(b)) continue;
        const std::tuple rank(model.uses_rack(p, broker.rack, from),
                              model.of_topic(broker.replicas, p.topic).size(),
                              broker.replicas.size(), broker.bytes);
        if (best && rank >= best_rank) continue;
        best = b;
        best_rank = rank;
    }
    return best;
}

}  // namespace balancer
