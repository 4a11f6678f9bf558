#include "controller/balancer/status.h"

#include <algorithm>

#include "controller/decisions/broker_ids.h"

namespace balancer {

namespace {

using Status = kafka::BalanceStatus;

std::string_view state_of(const Broker& broker, int32_t replicas) {
    if (broker.leaving) return replicas == 0 ? "left" : "leaving";
    if (!broker.up) return broker.dead ? "dead" : "away";
    if (broker.cordoned) return "cordoned";
    return broker.drained ? "drained" : "active";
}

void add_report(const kafka::ReportLoadRequest& report, Status::Broker& out) {
    out.bytes = out.bytes_in_per_second = out.bytes_out_per_second = 0;
    for (const auto& replica : report.partitions) {
        out.bytes += replica.bytes;
        out.bytes_out_per_second += replica.bytes_out_per_second;
    }
    out.disk_total_bytes = report.disk_total_bytes;
    out.disk_free_bytes = report.disk_free_bytes;
}

std::vector<Status::Broker> describe_brokers(const metadata::Image& image, const Model& model,
                                             const Loads& loads) {
    std::vector<Status::Broker> out(model.brokers.size());
    std::vector<int64_t> bytes_in(model.brokers.size());
    for (const Partition& p : model.partitions) {
        for (const BrokerIndex b : p.replicas) {
            ++out[b].replicas;
            bytes_in[b] += p.bytes_in;
        }
        if (p.leader != no_leader) ++out[p.leader].leaders;
        if (!p.reassigning) continue;
        for (const auto id : p.row->removing_replicas) ++out[model.index_of(id)].replicas;
    }
    for (BrokerIndex b = 0; b < model.brokers.size(); ++b) {
        const Broker& broker = model.brokers[b];
        out[b].id = broker.id.value;
        out[b].state = state_of(broker, out[b].replicas);
        if (broker.registered) out[b].rack = image.broker(broker.id)->rack.value_or("");
        const auto report = loads.find(broker.id);
        if (!broker.up || report == loads.end()) continue;
        add_report(*report->second, out[b]);
        out[b].bytes_in_per_second = bytes_in[b];
    }
    std::ranges::sort(out, {}, &Status::Broker::id);
    return out;
}

/// A size is known from the report of the partition's leader.
bool is_size_known(const Status& status, base::BrokerId leader) {
    const auto found =
        std::ranges::lower_bound(status.brokers, leader.value, {}, &Status::Broker::id);
    return found != status.brokers.end() && found->id == leader.value && found->bytes >= 0;
}

void add_remaining(Status& status, int64_t bytes, bool known) {
    if (!known) status.remaining_bytes = -1;
    else if (status.remaining_bytes >= 0) status.remaining_bytes += bytes;
}

}  // namespace

Status describe_cluster(const metadata::Image& image, const Model& model, const Loads& loads) {
    Status out{.brokers = describe_brokers(image, model, loads), .remaining_bytes = 0};
    for (const Partition& p : model.partitions) {
        if (!p.busy || p.row->move == metadata::MoveReason::none) continue;
        const auto& row = *p.row;
        const bool known = is_size_known(out, row.leader);
        // Empty if the move was amended to keep its source.
        const auto added = controller::without(row.adding_replicas, row.removing_replicas);
        out.moves.push_back({.topic = model.topics[p.topic].row->name,
                             .partition = row.index,
                             .from = row.removing_replicas.back().value,
                             .to = (added.empty() ? row.replicas : added).front().value,
                             .reason = std::string(metadata::name(row.move)),
                             .bytes = known ? p.bytes : -1,
                             .copied_bytes = known ? p.copied_bytes : -1});
        add_remaining(out, p.bytes - p.copied_bytes, known);
    }
    return out;
}

void describe_schedule(const metadata::Image& image, const Schedule& schedule, Status& out) {
    for (const auto* moves : {&schedule.starting, &schedule.later}) {
        for (const Move& move : *moves) {
            const auto topic = image.topic(move.partition.topic);
            const bool known = move.leadership ||
                               is_size_known(out, topic->partition(move.partition.index)->leader);
            add_remaining(out, move.bytes, known);
            if (out.planned.size() == Schedule::max_planned) continue;
            out.planned.push_back({.topic = topic->name,
                                   .partition = move.partition.index,
                                   .from = move.from.value,
                                   .to = move.to.value,
                                   .leadership = move.leadership,
                                   .reason = std::string(metadata::name(move.reason)),
                                   .bytes = known ? move.bytes : -1,
                                   .copied_bytes = 0});
        }
    }
    out.planned_count = static_cast<int32_t>(schedule.size()) + schedule.deferred_count;
    // Only repairs are counted beyond a full plan.
    add_remaining(out, schedule.deferred_bytes, !schedule.is_full() || schedule.deferred_count > 0);
    out.stalls = schedule.stalls;
    out.stall_count = schedule.stall_count;
}

}  // namespace balancer
