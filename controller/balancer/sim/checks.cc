#include <algorithm>
#include <set>

#include "common/base/contains.h"
#include "common/base/sim/exemption.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/partition_state.h"
#include "controller/balancer/sim/simulation.h"

namespace balancer::sim {

using base::BrokerId;
using base::contains;
using controller::without;
using metadata::MoveReason;

namespace {

using Counts = std::map<BrokerId, int64_t>;

base::sim::Exemption outage_after_plan(
    "repairs during a mass outage that may have begun after the plan", 5);
base::sim::Exemption size_unknown("moves that fill a disk while reports are missing", 60);

int64_t spread_of(const Counts& counts) {
    const auto [min, max] = std::ranges::minmax_element(counts, {}, &Counts::value_type::second);
    return max->second - min->second;
}

std::vector<BrokerId> target_of(const metadata::Partition& p) {
    return without(p.replicas, p.removing_replicas);
}

bool takes_replicas(const metadata::Image& image, BrokerId id) {
    return image.active(id) && !metadata::cordoned(image, id) && !metadata::drained(image, id);
}

}  // namespace

std::string Simulation::name_of(const base::TopicPartition& id) const {
    return image().topic(id.topic)->name + "-" + std::to_string(id.index);
}

double Simulation::usage(BrokerId broker, int64_t more_bytes) const {
    int64_t bytes = nodes_.at(broker).other_bytes + more_bytes;
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        if (contains(p.replicas, broker)) bytes += partition_loads_.at(id).bytes;
    });
    return static_cast<double>(bytes) / static_cast<double>(nodes_.at(broker).disk_bytes);
}

size_t Simulation::racks_of(const std::vector<BrokerId>& brokers) const {
    std::set<std::string> racks;
    for (const BrokerId id : brokers) racks.insert(nodes_.at(id).rack);
    return racks.size();
}

bool Simulation::is_mass_outage() const {
    std::set<BrokerId> holders;
    each_partition([&](const auto&, const metadata::Partition& p) {
        for (const BrokerId id : target_of(p)) holders.insert(id);
    });
    std::map<std::string, int> down_in_rack;
    std::set<std::string> live_racks;
    int up = 0, down = 0;
    for (const auto& [id, node] : nodes_) {
        if (node.up) {
            ++up;
            live_racks.insert(node.rack);
        } else if (holders.contains(id) && !metadata::leaving(image(), id)) {
            ++down;
            ++down_in_rack[node.rack];
        }
    }
    return (down > 1 && 3 * down > 2 * up) ||
           std::ranges::any_of(down_in_rack, [&](const auto& rack) {
               return rack.second > 1 && !live_racks.contains(rack.first);
           });
}

/// The invariants of every change that the balancer makes to a partition.
void Simulation::check_change(const metadata::Image& before, const base::TopicPartition& id) {
    const metadata::Partition& old = *before.partition(id);
    const metadata::Partition& p = *image().partition(id);
    const auto name = name_of(id);
    if (old.is_reassigning() && old.move == MoveReason::none)
        fail("touches an operator's move of " + name);
    if (target_of(p).size() != target_of(old).size())
        fail("changes the replication factor of " + name);
    // An amended move may complete at once, which ends the replicas that it was removing anyway.
    if (p.isr.size() < without(old.isr, old.removing_replicas).size() ||
        (p.leader == metadata::kNoBroker && old.leader != p.leader))
        fail("takes a copy of " + name + " away");
    const auto under_min_isr = [&](const metadata::Image& at, const metadata::Partition& row) {
        return metadata::PartitionStates(at, cluster_.static_configs)
            .of(*at.topic(id.topic), row)
            .under_min_isr;
    };
    if (under_min_isr(image(), p) && !under_min_isr(before, old))
        fail("makes " + name + " reject acks=all");
}

void Simulation::check_reason(const metadata::Image& before, const base::TopicPartition& id,
                              const Move& move) {
    const metadata::Partition& old = *before.partition(id);
    const Node& from = nodes_.at(move.from);
    if (before.cluster_configs().at(config::balancer_enable) != "true")
        fail("moves while it is paused");
    if (old.leader == metadata::kNoBroker) fail("moves " + name_of(id) + ", which has no leader");
    switch (move.reason) {
        case MoveReason::broker_dead:
            if (from.up || now_ - from.down_since < failure_timeout_ms)
                fail("replaces a broker before the failure timeout");
            if (!is_mass_outage()) return;
            if (faulty_) outage_after_plan.apply();
            else fail("copies during a mass outage");
            return;
        case MoveReason::replica_offline:
            if (!old.is_offline(move.from)) fail("replaces a log that is not offline");
            return;
        case MoveReason::broker_leaving:
            if (!metadata::leaving(before, move.from)) fail("empties a broker that is not leaving");
            return;
        default:
            if (old.replicas.size() == 1) fail("moves the only copy of " + name_of(id));
            if (old.pinned) fail("moves " + name_of(id) + ", which is pinned");
            if (old.is_reassigning()) fail("moves " + name_of(id) + " twice at a time");
            if (racks_of(move.replicas) < racks_of(old.replicas))
                fail("takes a rack from " + name_of(id));
            if (move.reason != MoveReason::disk_full) check_calm(before, id, move);
    }
}

void Simulation::check_calm(const metadata::Image& before, const base::TopicPartition& id,
                            const Move& move) {
    if (now_ - brokers_changed_at_ < settle_ms)
        fail("moves " + name_of(id) + " before the cluster has settled");
    each_partition([&](const auto&, const metadata::Partition& p) {
        // It may have begun after the plan was made.
        if (p.is_reassigning() && p.move == MoveReason::none) return;
        for (const BrokerId broker : target_of(p)) {
            const Node& node = nodes_.at(broker);
            if (metadata::cordoned(before, broker)) continue;
            if (node.up ? metadata::drained(before, broker)
                        : now_ - node.down_since < failure_timeout_ms)
                fail("evens out the load while broker " + std::to_string(broker.value) +
                     " is away");
        }
    });
    if (move.leadership && image().partition(id)->leader != move.to)
        fail("does not elect the new preferred leader");
}

void Simulation::check_target(const metadata::Image& before, const base::TopicPartition& id,
                              const Move& move) {
    const auto broker = "broker " + std::to_string(move.to.value);
    if (!takes_replicas(before, move.to))
        fail("moves a replica to " + broker + ", which takes none");
    if (++gains_[{id, move.to}] > 3) fail(name_of(id) + " goes to and fro");
    int64_t incoming = 0;
    bool all_led = true;
    each_partition([&](const auto&, const metadata::Partition& p) {
        all_led = all_led && p.leader != metadata::kNoBroker;
        if (p.move != MoveReason::none && p.leader != metadata::kNoBroker &&
            contains(p.adding_replicas, move.to) && contains(target_of(p), move.to) &&
            !contains(p.isr, move.to))
            ++incoming;
    });
    if (incoming > max_moves_)
        fail(broker + " copies " + std::to_string(incoming) + " replicas at a time");
    const bool overfills = usage(move.to) > 0.9501;
    const bool roomy_source = usage(move.from) < 0.69;
    const bool needless =
        !metadata::is_repair(move.reason) && roomy_source && usage(move.to) > 0.7501;
    if (!overfills && !needless) return;
    // The size of a partition is known only from a broker that is up.
    if (!informed_ || !all_led) size_unknown.apply();
    else fail(overfills ? "overfills " + broker : "fills " + broker + " only to even out the load");
}

/// No replica stays on a dead or leaving broker unless that is impossible, and then a stall says
/// so.
void Simulation::check_repaired() {
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        if (p.is_reassigning() && p.move == MoveReason::none) return;
        for (const BrokerId broker : target_of(p)) {
            const bool leaving = metadata::leaving(image(), broker);
            if (nodes_.at(broker).up && !leaving && !p.is_offline(broker)) continue;
            const auto where = name_of(id) + " on broker " + std::to_string(broker.value);
            if (status_.stall_count == 0) fail("reports no stall for " + where);
            if (p.leader == metadata::kNoBroker ||
                (!nodes_.at(broker).up && !leaving && is_mass_outage()))
                continue;
            for (const auto& [other, node] : nodes_) {
                auto replicas = target_of(p);
                std::ranges::replace(replicas, broker, other);
                // A stale report may show less room than there is.
                if (takes_replicas(image(), other) && !contains(p.replicas, other) && !node.muted &&
                    racks_of(replicas) >= racks_of(target_of(p)) &&
                    usage(other, partition_loads_.at(id).bytes) < 0.95)
                    fail("leaves " + where + ", though broker " + std::to_string(other.value) +
                         " could take it");
            }
        }
    });
}

void Simulation::check_disks() {
    for (const auto& [id, node] : nodes_)
        if (node.up && informed_ && usage(id) > 0.8001 && status_.moves.empty() &&
            status_.stall_count == 0 && usage(id, -node.other_bytes) > 0.0101 &&
            !metadata::leaving(image(), id) &&
            std::ranges::all_of(nodes_, [](const auto& n) { return n.second.up; })) {
            bool reassigning = false;
            each_partition([&](const auto&, const metadata::Partition& p) {
                reassigning |= p.is_reassigning();
            });
            if (!reassigning)
                fail("neither relieves nor reports the disk of broker " + std::to_string(id.value));
        }
}

/// Whether nothing but racks can keep the cluster from being even.
bool Simulation::is_plain() const {
    bool plain = status_.stall_count == 0;
    each_partition([&](const auto&, const metadata::Partition& p) {
        plain = plain && !p.pinned && p.replicas.size() > 1 && !p.is_reassigning() &&
                std::ranges::all_of(p.replicas,
                                    [&](BrokerId id) { return takes_replicas(image(), id); });
    });
    return plain && std::ranges::all_of(nodes_, [&](const auto& n) {
               return !n.second.up || (!metadata::drained(image(), n.first) && !n.second.muted &&
                                       usage(n.first) < 0.6);
           });
}

void Simulation::check_racks() {
    std::vector<BrokerId> brokers;
    for (const auto& [id, node] : nodes_)
        if (takes_replicas(image(), id)) brokers.push_back(id);
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        if (racks_of(p.replicas) < std::min(p.replicas.size(), racks_of(brokers)))
            fail(name_of(id) + " is in too few racks");
    });
}

void Simulation::check_even() {
    std::map<std::string, Counts> by_rack;
    for (const auto& [id, node] : nodes_)
        if (takes_replicas(image(), id)) by_rack[node.rack][id] = 0;
    for (const auto& [rack, none] : by_rack) {
        Counts replicas = none, leaders = none;
        std::map<base::TopicId, Counts> topics;
        each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
            Counts& of_topic = topics.try_emplace(id.topic, none).first->second;
            for (const BrokerId broker : p.replicas) {
                if (!replicas.contains(broker)) continue;
                ++replicas[broker];
                ++of_topic[broker];
                if (broker == p.replicas.front()) ++leaders[broker];
            }
        });
        if (spread_of(replicas) > 1) fail("replica counts are uneven");
        for (const auto& [topic, counts] : topics)
            if (spread_of(counts) > 1) fail("a topic's replica counts are uneven");
        // Only then must an even choice of leaders exist.
        if (racks_ == 0 && replication_factor_ > 0 && spread_of(leaders) > 1)
            fail("leader counts are uneven");
    }
}

/// No swap of two leaders of a topic would do much for the broker with the most traffic.
void Simulation::check_traffic() {
    Counts traffic;
    int64_t total = 0;
    for (const auto& [id, node] : nodes_)
        if (takes_replicas(image(), id)) traffic[id] = 0;
    each_partition([&](const base::TopicPartition& id, const metadata::Partition& p) {
        traffic[p.replicas.front()] += partition_loads_.at(id).bytes_in;
        total += partition_loads_.at(id).bytes_in;
    });
    if (traffic.empty() || !status_.detail.empty() || traffic.size() > 5) return;
    const int64_t mean = total / std::ssize(traffic);
    const BrokerId busiest =
        std::ranges::max_element(traffic, {}, &Counts::value_type::second)->first;
    if (mean < 2 * mebibyte || traffic[busiest] < mean * 5 / 4) return;
    each_partition([&](const base::TopicPartition& a, const metadata::Partition& p) {
        if (p.replicas.front() != busiest) return;
        for (const auto& q : image().topic(a.topic)->partitions) {
            const BrokerId other = q->replicas.front();
            const int64_t shift =
                partition_loads_.at(a).bytes_in - partition_loads_.at({a.topic, q->index}).bytes_in;
            if (contains(p.replicas, other) && contains(q->replicas, busiest) &&
                shift > mean / 10 && traffic[other] + shift < mean)
                fail("leader traffic is uneven");
        }
    });
}

}  // namespace balancer::sim
