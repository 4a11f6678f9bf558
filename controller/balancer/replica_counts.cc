#include <algorithm>
#include <cstdlib>

#include "controller/balancer/even_out.h"
#include "controller/balancer/goals.h"

namespace balancer {

namespace {

/// Moves one of the candidates: that whose size best evens out the two brokers' bytes as well.
bool move_one_replica(Schedule& schedule, std::span<const PartitionIndex> candidates,
                      BrokerIndex from, BrokerIndex to) {
    const Model& model = schedule.model();
    const Broker& source = model.brokers[from];
    const Broker& target = model.brokers[to];
    const int64_t surplus = std::ssize(source.replicas) - std::ssize(target.replicas);
    const int64_t ideal_bytes = (source.bytes - target.bytes) / std::max<int64_t>(surplus, 2);
    const auto chosen =
        pick(schedule, candidates, [&](const Partition& p) -> std::optional<int64_t> {
            if (!schedule.may_move(p, from, to)) return std::nullopt;
            if (model.topic_surplus(&Broker::replicas, p.topic, from, to) < 1) return std::nullopt;
            return std::abs(p.bytes - ideal_bytes);
        });
    if (chosen) schedule.add({*chosen, from, to, metadata::MoveReason::replica_count});
    return chosen.has_value();
}

}  // namespace

void plan_replica_counts(Schedule& schedule) {
    const Model& model = schedule.model();
    even_out_topics(
        schedule, &Broker::replicas, [&](uint32_t topic, BrokerIndex from, BrokerIndex to) {
            return move_one_replica(schedule, model.of_topic(model.brokers[from].replicas, topic),
                                    from, to);
        });
    even_out_totals(schedule, &Broker::replicas, [&](BrokerIndex from, BrokerIndex to) {
        return move_one_replica(schedule, model.brokers[from].replicas, from, to);
    });
}

}  // namespace balancer
