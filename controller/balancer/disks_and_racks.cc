#include <algorithm>
#include <cmath>
#include <string>

#include "controller/balancer/goals.h"

namespace balancer {

namespace {

using metadata::MoveReason;

/// Relief goes this far below the limit, and fills other disks no further.
constexpr double relief_margin = 0.05;

void relieve(Schedule& schedule, BrokerIndex from) {
    const Model& model = schedule.model();
    const Broker& broker = model.brokers[from];
    const double limit = schedule.settings().max_disk_usage;
    const double low_mark = limit - relief_margin;
    PartitionList largest_first = broker.replicas;
    std::ranges::stable_sort(largest_first, std::greater(),
                             [&](PartitionIndex i) { return model.partitions[i].bytes; });
    for (const PartitionIndex i : largest_first) {
        const Partition& p = model.partitions[i];
        if (broker.final_usage() <= low_mark || schedule.is_full()) return;
        if (!p.movable || p.busy || p.bytes == 0) continue;
        const auto to = best_target(model, p, from, [&](BrokerIndex b) {
            return model.brokers[b].disk && schedule.fits(p, b, low_mark) &&
                   model.keeps_racks(p, from, b);
        });
        if (to) schedule.add({i, from, *to, MoveReason::disk_full});
    }
    if (broker.final_usage() <= limit || broker.replicas.empty()) return;
    const auto largest = std::ranges::max(
        broker.replicas, {}, [&](PartitionIndex i) { return model.partitions[i].bytes; });
    schedule.stall(model.partitions[largest], from, "no-room",
                   "its disk is " + std::to_string(std::lround(broker.final_usage() * 100)) +
                       " % full, but no replica on it may move to a broker with room: add disk "
                       "space or a broker, or lower the retention");
}

/// Among the replicas that share a rack, returns the one on the broker with the most replicas.
std::optional<BrokerIndex> redundant_replica(const Model& model, const Partition& p) {
    std::optional<BrokerIndex> out;
    for (const BrokerIndex b : p.replicas)
        if (model.uses_rack(p, model.brokers[b].rack, b) &&
            (!out || model.brokers[b].replicas.size() > model.brokers[*out].replicas.size()))
            out = b;
    return out;
}

bool lacks_a_rack(const Model& model, const Partition& p) {
    uint32_t shared = 0;
    for (auto b = p.replicas.begin(); b != p.replicas.end(); ++b)
        if (std::any_of(p.replicas.begin(), b, [&](BrokerIndex other) {
                return model.brokers[other].rack == model.brokers[*b].rack;
            }))
            ++shared;
    return shared > 0 && p.replicas.size() - shared < model.racks;
}

}  // namespace

void plan_disk_relief(Schedule& schedule) {
    const Model& model = schedule.model();
    for (BrokerIndex b = 0; b < model.brokers.size(); ++b) {
        const Broker& broker = model.brokers[b];
        if (!broker.disk || broker.leaving) continue;
        // If something else has filled the disk, moving replicas would not help.
        const bool significant = broker.bytes >= broker.disk->total_bytes / 100;
        if (significant && broker.final_usage() > schedule.settings().max_disk_usage)
            relieve(schedule, b);
    }
}

void plan_racks(Schedule& schedule) {
    const Model& model = schedule.model();
    if (model.racks < 2) return;
    for (PartitionIndex i = 0; i < model.partitions.size() && !schedule.is_full(); ++i) {
        const Partition& p = model.partitions[i];
        while (p.movable && lacks_a_rack(model, p)) {
            const BrokerIndex from = redundant_replica(model, p).value();
            const auto to = best_target(model, p, from, [&](BrokerIndex b) {
                return !model.uses_rack(p, model.brokers[b].rack, from) &&
                       schedule.has_spare_room(p, from, b);
            });
            if (!to) break;
            schedule.add({i, from, *to, MoveReason::rack});
        }
    }
}

}  // namespace balancer
