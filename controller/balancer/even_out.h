#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "controller/balancer/schedule.h"

namespace balancer {

/// Calls `try_move(from, to)` for brokers whose counts differ by two or more, the widest gap first,
/// until it has failed for all such pairs. Each success lowers the sum of the counts' squares.
/// `counts` is by broker.
template <class TryMove>
void even_out(Schedule& schedule, std::vector<BrokerIndex> brokers, std::vector<int64_t>& counts,
              PartitionList Broker::*list, TryMove try_move) {
    const Model& model = schedule.model();
    std::set<std::pair<BrokerIndex, BrokerIndex>> failed;
    const auto move_one = [&] {
        for (auto from = brokers.rbegin(); from != brokers.rend(); ++from) {
            for (const BrokerIndex to : brokers) {
                if (counts[*from] - counts[to] < 2) break;
                if (failed.contains({*from, to})) continue;
                if (try_move(*from, to)) {
                    --counts[*from];
                    ++counts[to];
                    return true;
                }
                failed.emplace(*from, to);
            }
        }
        return false;
    };
    do {
        // The totals break ties, so that evening out one topic also evens out all.
        std::ranges::sort(brokers, {}, [&](BrokerIndex b) {
            return std::tuple(counts[b], (model.brokers[b].*list).size(), b);
        });
    } while (!schedule.is_full() && move_one());
}

/// Runs even_out() on the lengths of the brokers' lists.
template <class TryMove>
void even_out_totals(Schedule& schedule, PartitionList Broker::*list, TryMove try_move) {
    std::vector<int64_t> counts;
    for (const Broker& broker : schedule.model().brokers)
        counts.push_back(std::ssize(broker.*list));
    even_out(schedule, schedule.model().targets(), counts, list, try_move);
}

/// Runs even_out() for each topic, with `try_move(topic, from, to)`.
template <class TryMove>
void even_out_topics(Schedule& schedule, PartitionList Broker::*list, TryMove try_move) {
    const Model& model = schedule.model();
    const auto targets = model.targets();
    if (targets.empty()) return;
    std::vector<int64_t> counts(model.brokers.size());
    for (uint32_t t = 0; t < model.topics.size() && !schedule.is_full(); ++t) {
        const Topic& topic = model.topics[t];
        if (topic.end - topic.first < 2) continue;
        std::ranges::fill(counts, 0);
        for (PartitionIndex i = topic.first; i < topic.end; ++i) {
            const std::span<const BrokerIndex> replicas(model.partitions[i].replicas);
            for (const BrokerIndex b : list == &Broker::led ? replicas.first(1) : replicas)
                ++counts[b];
        }
        const auto [min, max] =
            std::ranges::minmax(targets, {}, [&](BrokerIndex b) { return counts[b]; });
        if (counts[max] - counts[min] < 2) continue;
        even_out(schedule, targets, counts, list,
                 [&](BrokerIndex from, BrokerIndex to) { return try_move(t, from, to); });
    }
}

/// Returns the cheapest in a sample of the candidates for which `cost` has a value. Prefers those
/// that are not busy, as only they can move now.
template <class Cost>
std::optional<PartitionIndex> pick(Schedule& schedule, std::span<const PartitionIndex> candidates,
                                   Cost cost) {
    constexpr size_t sample_size = 16;
    // Each search begins elsewhere, so that none passes the same unfit candidates again.
    const size_t offset = schedule.size() * 7919;
    std::optional<PartitionIndex> best;
    std::pair<bool, int64_t> best_rank;
    size_t sampled = 0;
    for (size_t n = 0; n < candidates.size() && sampled < sample_size; ++n) {
        const PartitionIndex i = candidates[(offset + n) % candidates.size()];
        const Partition& p = schedule.model().partitions[i];
        const std::optional<int64_t> value = cost(p);
        if (!value) continue;
        if (!p.busy) ++sampled;
        const std::pair rank(p.busy, *value);
        if (best && rank >= best_rank) continue;
        best = i;
        best_rank = rank;
    }
    return best;
}

}  // namespace balancer
