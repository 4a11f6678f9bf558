#include <algorithm>
#include <array>
#include <cmath>
#include <string>

#include "controller/balancer/goals.h"

namespace balancer {

namespace {

using metadata::MoveReason;

// Below these means for a broker, an imbalance is not worth a move.
constexpr double min_bytes = 1 << 30;
constexpr double min_bytes_per_second = 1 << 20;
/// A broker is overloaded if its load is this many times the mean.
constexpr double overload = 1.2;
/// A swap must narrow the gap between its brokers by this share of the mean.
constexpr double min_gain = 0.05;

/// A load that swaps can even out. Swaps keep the counts as they are.
struct Measure {
    PartitionList Broker::*list;
    MoveReason reason;
    std::function<double(const Partition&)> weight;
    std::function<bool(const Partition&, BrokerIndex from, BrokerIndex to)> may_move;
};

class Swaps {
  public:
    Swaps(Schedule& schedule, Measure measure)
        : schedule_(schedule),
          model_(schedule.model()),
          measure_(std::move(measure)),
          brokers_(model_.targets()),
          loads_(model_.brokers.size()) {
        for (const BrokerIndex b : brokers_) {
            for (const PartitionIndex i : model_.brokers[b].*measure_.list) loads_[b] += weight(i);
            mean_ += loads_[b] / static_cast<double>(brokers_.size());
        }
    }

    void plan() {
        constexpr int max_rounds = 8;
        for (int round = 0; round < max_rounds && !brokers_.empty(); ++round) {
            const auto load = [&](BrokerIndex b) { return loads_[b]; };
            std::ranges::stable_sort(brokers_, {}, load);
            const BrokerIndex from = brokers_.back();
            if (loads_[from] <= mean_ * overload) return;
            if (relieve(from)) continue;
            note_largest(from);
            brokers_.pop_back();
        }
    }

  private:
    struct Candidate {
        PartitionIndex partition;
        double weight;
        bool keeps_topic_even;
    };

    double weight(PartitionIndex i) const { return measure_.weight(model_.partitions[i]); }

    bool relieve(BrokerIndex from) {
        constexpr int max_partners = 4;
        int tried = 0;
        for (const BrokerIndex to : brokers_) {
            if (loads_[to] >= mean_ || tried == max_partners) break;
            const auto there = candidates(from, to);
            if (there.empty()) continue;
            if (swap(there, from, to)) return true;
            ++tried;
        }
        return false;
    }

    /// The heaviest first.
    std::vector<Candidate> candidates(BrokerIndex from, BrokerIndex to) const {
        std::vector<Candidate> out;
        for (const PartitionIndex i : model_.brokers[from].*measure_.list) {
            const Partition& p = model_.partitions[i];
            if (p.busy || model_.topics[p.topic].internal || !measure_.may_move(p, from, to))
                continue;
            out.push_back(
                {i, weight(i), model_.topic_surplus(measure_.list, p.topic, from, to) > 0});
        }
        std::ranges::stable_sort(out, std::greater(), &Candidate::weight);
        return out;
    }

    bool swap(std::span<const Candidate> there, BrokerIndex heavy, BrokerIndex light) {
        constexpr size_t max_candidates = 32;
        const auto back = candidates(light, heavy);
        const double gap = loads_[heavy] - loads_[light];
        double best_gain = mean_ * min_gain;
        std::optional<std::pair<Candidate, Candidate>> best;
        for (const Candidate& a : there.first(std::min(there.size(), max_candidates))) {
            for (const Candidate& b : back) {
                const double gain = gap - std::abs(gap - 2 * (a.weight - b.weight));
                if (gain <= best_gain || !keeps_topics_even(a, b)) continue;
                best_gain = gain;
                best = {a, b};
            }
        }
        if (!best) return false;
        const auto& [a, b] = *best;
        schedule_.add(std::array{Step{a.partition, heavy, light, measure_.reason},
                                 Step{b.partition, light, heavy, measure_.reason}});
        loads_[heavy] -= a.weight - b.weight;
        loads_[light] += a.weight - b.weight;
        return true;
    }

    bool keeps_topics_even(const Candidate& a, const Candidate& b) const {
        return (a.keeps_topic_even && b.keeps_topic_even) ||
               model_.partitions[a.partition].topic == model_.partitions[b.partition].topic;
    }

    void note_largest(BrokerIndex broker) {
        const auto& list = model_.brokers[broker].*measure_.list;
        const auto largest =
            std::ranges::max(list, {}, [&](PartitionIndex i) { return weight(i); });
        if (weight(largest) < loads_[broker] - mean_) return;
        const Partition& p = model_.partitions[largest];
        schedule_.note = std::string(metadata::describe(measure_.reason)) + ", as " +
                         model_.topics[p.topic].row->name + "-" + std::to_string(p.row->index) +
                         " is too large a share of the load; more partitions would spread it";
    }

    Schedule& schedule_;
    const Model& model_;
    const Measure measure_;
    std::vector<BrokerIndex> brokers_;
    std::vector<double> loads_;  // by broker
    double mean_ = 0;
};

/// The mean for a broker.
struct MeanLoad {
    double bytes = 0, replica_traffic = 0, leader_traffic = 0;
};

MeanLoad mean_load(const Model& model) {
    MeanLoad out;
    const auto brokers = static_cast<double>(model.targets().size());
    for (const Partition& p : model.partitions) {
        const auto replicas = static_cast<double>(p.replicas.size());
        out.bytes += static_cast<double>(p.bytes) * replicas / brokers;
        out.replica_traffic += static_cast<double>(p.bytes_in) * replicas / brokers;
        out.leader_traffic += static_cast<double>(p.bytes_in + p.bytes_out) / brokers;
    }
    return out;
}

Measure leader_traffic() {
    return {&Broker::led, MoveReason::leader_traffic,
            [](const Partition& p) { return static_cast<double>(p.bytes_in + p.bytes_out); },
            [](const Partition& p, BrokerIndex, BrokerIndex to) { return p.movable && p.has(to); }};
}

/// One measure for bytes and traffic, each relative to its mean: two would undo each other's moves.
Measure replica_load(const Schedule& schedule, const MeanLoad& mean) {
    const double per_byte = mean.bytes >= min_bytes ? 1 / mean.bytes : 0;
    const double per_rate =
        mean.replica_traffic >= min_bytes_per_second ? 1 / mean.replica_traffic : 0;
    return {&Broker::replicas,
            per_rate > 0 ? MoveReason::replica_traffic : MoveReason::stored_bytes,
            [=](const Partition& p) {
                return static_cast<double>(p.bytes) * per_byte +
                       static_cast<double>(p.bytes_in) * per_rate;
            },
            [&schedule](const Partition& p, BrokerIndex from, BrokerIndex to) {
                return schedule.may_move(p, from, to);
            }};
}

}  // namespace

void plan_load_swaps(Schedule& schedule) {
    const Model& model = schedule.model();
    if (model.targets().empty()) return;
    // A missing report means unknown, not idle.
    if (std::ranges::any_of(model.brokers, [](const Broker& b) { return b.up && !b.disk; })) return;
    const MeanLoad mean = mean_load(model);
    const size_t planned = schedule.size();
    if (mean.leader_traffic >= min_bytes_per_second) Swaps(schedule, leader_traffic()).plan();
    const bool significant =
        mean.bytes >= min_bytes || mean.replica_traffic >= min_bytes_per_second;
    if (schedule.size() == planned && significant)
        Swaps(schedule, replica_load(schedule, mean)).plan();
}

}  // namespace balancer
