#include <algorithm>
#include <array>
#include <deque>

#include "controller/balancer/even_out.h"
#include "controller/balancer/goals.h"

namespace balancer {

namespace {

constexpr auto leader_count = metadata::MoveReason::leader_count;

/// The partitions whose leadership may move. A new leader makes clients retry, and delivers a
/// queue's locked messages again.
enum class Eligible : uint8_t { idle, all };

bool is_eligible(const Partition& p, Eligible eligible) {
    return p.movable && (eligible == Eligible::all || p.is_idle());
}

/// The candidate whose leadership can go to `to` with the most benefit for its topic. A topic of
/// which `from` leads less than `min_surplus` more than `to` is left alone. An idle candidate comes
/// first, even if it has to wait.
std::optional<PartitionIndex> pick_leadership(Schedule& schedule,
                                              std::span<const PartitionIndex> candidates,
                                              BrokerIndex from, BrokerIndex to, int64_t min_surplus,
                                              Eligible eligible) {
    const Model& model = schedule.model();
    const auto pick_among = [&](Eligible these) {
        return pick(schedule, candidates, [&](const Partition& p) -> std::optional<int64_t> {
            if (!p.has(to) || !is_eligible(p, these)) return std::nullopt;
            const int64_t surplus = model.topic_surplus(&Broker::led, p.topic, from, to);
            if (surplus < min_surplus) return std::nullopt;
            // A new coordinator makes all clients of its groups reconnect.
            return -2 * surplus + (model.topics[p.topic].internal ? 1 : 0);
        });
    };
    const auto idle = pick_among(Eligible::idle);
    return idle || eligible == Eligible::idle ? idle : pick_among(eligible);
}

/// Moves a leadership of the topic, and where that would unbalance the totals, another one back.
bool even_out_topic_leader(Schedule& schedule, uint32_t topic, BrokerIndex from, BrokerIndex to) {
    const Model& model = schedule.model();
    const auto& led = model.brokers[from].led;
    const auto there =
        pick_leadership(schedule, model.of_topic(led, topic), from, to, 2, Eligible::all);
    if (!there) return false;
    const Step step{*there, from, to, leader_count};
    if (led.size() > model.brokers[to].led.size()) {
        schedule.add(step);
        return true;
    }
    // An idle partition's place is not worth the move of one with traffic.
    const Eligible eligible = model.partitions[*there].is_idle() ? Eligible::idle : Eligible::all;
    // NOLINTNEXTLINE(readability-suspicious-call-argument): this one goes the other way
    const auto back = pick_leadership(schedule, model.brokers[to].led, to, from, 1, eligible);
    if (back) schedule.add(std::array{step, Step{*back, to, from, leader_count}});
    return back.has_value();
}

/// The eligible partitions that the broker leads.
std::vector<PartitionIndex> idle_first(const Model& model, BrokerIndex broker, Eligible eligible) {
    std::vector<PartitionIndex> out = model.brokers[broker].led;
    std::erase_if(out,
                  [&](PartitionIndex i) { return !is_eligible(model.partitions[i], eligible); });
    std::ranges::stable_partition(out,
                                  [&](PartitionIndex i) { return model.partitions[i].is_idle(); });
    return out;
}

/// Searches breadth-first for leaderships that pass one on from `source`, through other brokers, to
/// a broker that leads at least two fewer. Skips the brokers that are `visited`, and adds to them.
std::vector<Step> find_chain(const Model& model, BrokerIndex source, Eligible eligible,
                             std::vector<bool>& visited) {
    std::vector<Step> reached_by(model.brokers.size());
    visited[source] = true;
    for (std::deque<BrokerIndex> queue{source}; !queue.empty(); queue.pop_front()) {
        const BrokerIndex from = queue.front();
        for (const PartitionIndex i : idle_first(model, from, eligible)) {
            for (const BrokerIndex to : model.partitions[i].replicas) {
                if (visited[to] || !model.brokers[to].is_target()) continue;
                visited[to] = true;
                reached_by[to] = {i, from, to, leader_count};
                queue.push_back(to);
                if (model.brokers[to].led.size() + 2 > model.brokers[source].led.size()) continue;
                std::vector<Step> chain;
                for (BrokerIndex b = to; b != source; b = reached_by[b].from)
                    chain.push_back(reached_by[b]);
                return chain;
            }
        }
    }
    return {};
}

/// For brokers that share no eligible partition with those that lead too few.
bool add_chain(Schedule& schedule, Eligible eligible) {
    const Model& model = schedule.model();
    auto sources = model.targets();
    const auto leaders = [&](BrokerIndex b) { return model.brokers[b].led.size(); };
    std::ranges::stable_sort(sources, std::greater(), leaders);
    // No broker that a failed search has reached can be the end of a chain from a later source.
    std::vector<bool> visited(model.brokers.size());
    for (const BrokerIndex source : sources) {
        if (leaders(source) < leaders(sources.back()) + 2) break;
        if (visited[source]) continue;
        const auto chain = find_chain(model, source, eligible, visited);
        if (chain.empty()) continue;
        schedule.add(chain);
        return true;
    }
    return false;
}

/// Returns whether it has found all moves that the eligible partitions allow.
bool even_out_total_leaders(Schedule& schedule, Eligible eligible) {
    const Model& model = schedule.model();
    even_out_totals(schedule, &Broker::led, [&](BrokerIndex from, BrokerIndex to) {
        const auto chosen =
            pick_leadership(schedule, model.brokers[from].led, from, to, INT64_MIN, eligible);
        if (chosen) schedule.add({*chosen, from, to, leader_count});
        return chosen.has_value();
    });
    constexpr int max_chains = 16;  // each search may visit every partition
    for (int n = 0; n < max_chains && !schedule.is_full(); ++n)
        if (!add_chain(schedule, eligible)) return true;
    return false;
}

}  // namespace

void plan_leader_counts(Schedule& schedule) {
    // First, as most of these moves also even out the totals.
    even_out_topics(schedule, &Broker::led, [&](uint32_t topic, BrokerIndex from, BrokerIndex to) {
        return even_out_topic_leader(schedule, topic, from, to);
    });
    if (even_out_total_leaders(schedule, Eligible::idle))
        even_out_total_leaders(schedule, Eligible::all);
}

}  // namespace balancer
