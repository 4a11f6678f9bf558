#include <string>

#include "common/base/contains.h"
#include "controller/balancer/goals.h"
#include "controller/decisions/broker_ids.h"

namespace balancer {

namespace {

/// Why the replica that the move adds on this broker won't be of use; empty if it will.
std::string target_problem(const Partition& p, const Broker& to, const Settings& settings) {
    if (!to.up && to.down_ms >= settings.settle_ms) return "is down";
    if (to.lagging) return "is out of sync";
    if (to.cordoned) return to.leaving ? "is leaving" : "is cordoned";
    if (p.row->is_offline(to.id)) return "has lost the log";
    // Well above the limit for new moves, or the same move would start again.
    constexpr double full = 0.99;
    if (to.disk && to.peak_usage(0) > full) return "is running out of disk space";
    return {};
}

bool is_source_back(const Partition& p, const Broker& from) {
    if (!metadata::is_repair(p.row->move) || p.row->removing_replicas.size() != 1) return false;
    const bool mostly_copied = p.copied_bytes * 2 > p.bytes;
    return !from.leaving && base::contains(p.row->isr, from.id) && !mostly_copied;
}

std::string why_obsolete(const Model& model, const Partition& p, const Settings& settings) {
    // A new replica that is in sync, or may be the only one with all records, must stay.
    for (const auto id : p.row->adding_replicas)
        if (base::contains(p.row->isr, id) || base::contains(p.row->elr, id) ||
            base::contains(p.row->last_known_elr, id))
            return {};
    for (const auto id : controller::without(p.row->adding_replicas, p.row->removing_replicas)) {
        const auto problem = target_problem(p, model.brokers[model.index_of(id)], settings);
        if (!problem.empty()) return "broker " + std::to_string(id.value) + " " + problem;
    }
    for (const auto id : p.row->removing_replicas)
        if (is_source_back(p, model.brokers[model.index_of(id)]))
            return "broker " + std::to_string(id.value) + " keeps its replica after all";
    return {};
}

}  // namespace

std::vector<Cancellation> obsolete_moves(const Model& model, const Settings& settings) {
    std::vector<Cancellation> out;
    for (const Partition& p : model.partitions) {
        if (!p.busy || p.row->move == metadata::MoveReason::none) continue;
        auto cause = why_obsolete(model, p, settings);
        if (cause.empty()) continue;
        out.push_back({model.id_of(p), std::move(cause)});
        for (const auto id : p.row->adding_replicas)
            if (p.row->is_offline(id)) out.back().failed_target = id;
    }
    return out;
}

}  // namespace balancer
