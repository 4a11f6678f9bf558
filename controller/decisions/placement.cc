#include "controller/decisions/placement.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>

#include "common/base/contains.h"
#include "common/metadata/broker_flags.h"

namespace controller {

namespace {

using base::BrokerId;

using Racks = std::map<std::string, std::vector<BrokerId>>;

/// Brokers with those of each rack apart from each other: a1 b1 c1 a2 b2 …; each with the number of
/// its rack.
std::vector<std::pair<BrokerId, size_t>> interleaved(const Racks& racks,
                                                     const std::map<std::string, size_t>& numbers) {
    std::vector<std::pair<BrokerId, size_t>> out;
    for (size_t i = 0;; ++i) {
        size_t before = out.size();
        for (const auto& [rack, brokers] : racks)
            if (i < brokers.size()) out.emplace_back(brokers[i], numbers.at(rack));
        if (out.size() == before) return out;
    }
}

/// How far it is from `from` to `to` in a circle of `n`.
size_t distance(size_t from, size_t to, size_t n) { return (to + n - from % n) % n; }

/// In Kafka's words, which some clients look for.
kafka::Error unplaceable(size_t replicas, const std::string& why) {
    return {kafka::ErrorCode::invalid_replication_factor,
            "Unable to replicate the partition " + std::to_string(replicas) + " time(s): " + why};
}

}  // namespace

Placement::Placement(const metadata::Image& image) {
    Racks active, drained, others;
    std::map<std::string, size_t> numbers;
    for (const auto& [id, broker] : image.brokers()) {
        if (metadata::cordoned(image, id)) {
            ++cordoned_;
            continue;
        }
        const std::string rack = broker->rack.value_or("");
        Racks& to = !image.active(id) ? others : metadata::drained(image, id) ? drained : active;
        to[rack].push_back(id);
        numbers.emplace(rack, numbers.size());
    }
    if (active.empty()) active.swap(drained);
    for (auto [id, rack] : interleaved(active, numbers)) active_.push_back({id, rack});
    for (auto [id, rack] : interleaved(drained, numbers)) drained_.push_back({id, rack});
    for (auto [id, rack] : interleaved(others, numbers)) others_.push_back({id, rack});

    for (auto& b : active_) {
        const auto counts = image.replica_counts(b.id);
        b.replicas = counts.replicas;
        b.leaders = counts.preferred;
    }
}

std::vector<Placement::Broker*> Placement::chosen_for(size_t partition, size_t replicas,
                                                      uint64_t start) {
    const size_t n = active_.size();
    const size_t turn = (start + partition) % n;
    auto at = [&](const Broker& b) { return static_cast<size_t>(&b - active_.data()); };
    auto leader = std::ranges::min_element(active_, {}, [&](const Broker& b) {
        return std::tuple(b.leaders_here, b.leaders, distance(turn, at(b), n));
    });
    std::vector<Broker*> chosen{&*leader};
    const size_t shift = (start + partition) / n % std::max<size_t>(1, n - 1);
    add_active(chosen, replicas, at(*leader) + 1 + shift);
    return chosen;
}

/// Where nothing else counts, the round begins with the one at `from`.
void Placement::add_active(std::vector<Broker*>& to, size_t replicas, size_t from) {
    const size_t n = active_.size();
    while (to.size() < std::min(replicas, n)) {
        Broker* best = nullptr;
        auto rank = [&](Broker& b) {
            const bool new_rack =
                std::ranges::none_of(to, [&](Broker* c) { return c->rack == b.rack; });
            const auto at = static_cast<size_t>(&b - active_.data());
            return std::tuple(!new_rack, b.replicas_here, b.replicas, distance(from, at, n));
        };
        for (auto& b : active_)
            if (std::ranges::find(to, &b) == to.end() && (!best || rank(b) < rank(*best)))
                best = &b;
        to.push_back(best);
    }
}

/// Of racks that it is not on yet, then any.
void Placement::add_others(std::vector<BrokerId>& to, size_t replicas, size_t from) const {
    std::vector<const Broker*> added;
    const auto add = [&](const Broker& b, bool new_racks_only) {
        const bool taken = std::ranges::any_of(added, [&](const Broker* a) {
            return a == &b || (new_racks_only && a->rack == b.rack);
        });
        const bool rack_taken =
            new_racks_only && std::ranges::any_of(active_, [&](const Broker& a) {
                return a.rack == b.rack && std::ranges::find(to, a.id) != to.end();
            });
        if (taken || rack_taken) return;
        to.push_back(b.id);
        added.push_back(&b);
    };
    for (bool new_racks_only : {true, false})
        for (const auto* some : {&drained_, &others_})
            for (size_t i = 0; i < some->size() && to.size() < replicas; ++i)
                add((*some)[(from + i) % some->size()], new_racks_only);
}

kafka::Outcome<Placement::Replicas> Placement::place(size_t partitions, size_t replicas,
                                                     uint64_t start) {
    const size_t registered = active_.size() + drained_.size() + others_.size();
    if (cordoned_ > 0 && (active_.empty() || replicas > registered))
        return unplaceable(replicas, "Too few brokers take new replicas, as " +
                                         std::to_string(cordoned_) + " are cordoned or leaving.");
    if (active_.empty()) return unplaceable(replicas, "All brokers are fenced or drained.");
    if (replicas > registered)
        return unplaceable(replicas, "The target replication factor of " +
                                         std::to_string(replicas) +
                                         " cannot be reached because only " +
                                         std::to_string(registered) + " broker(s) are registered.");
    for (auto& b : active_) b.leaders_here = b.replicas_here = 0;
    Replicas out(partitions);
    for (size_t p = 0; p < partitions; ++p) {
        for (Broker* b : chosen_for(p, replicas, start)) {
            ++b->replicas;
            ++b->replicas_here;
            if (out[p].empty()) {
                ++b->leaders;
                ++b->leaders_here;
            }
            out[p].push_back(b->id);
        }
        add_others(out[p], replicas, start + p);
    }
    return out;
}

std::vector<BrokerId> Placement::add_to(std::vector<BrokerId> replicas, size_t more) {
    std::vector<Broker*> chosen;
    for (auto& b : active_)
        if (std::ranges::find(replicas, b.id) != replicas.end()) chosen.push_back(&b);
    const size_t here = chosen.size();
    add_active(chosen, here + more, replicas.size());
    for (size_t i = here; i < chosen.size(); ++i) {
        ++chosen[i]->replicas;
        ++chosen[i]->replicas_here;
        replicas.push_back(chosen[i]->id);
    }
    return replicas;
}

std::optional<kafka::Error> refused_assignment(const metadata::Image& image,
                                               const std::vector<BrokerId>& ids,
                                               const std::vector<BrokerId>& current) {
    auto refused = [](std::string why) {
        return kafka::Error{kafka::ErrorCode::invalid_replica_assignment, std::move(why)};
    };
    if (ids.empty()) return refused("a partition needs at least one replica");
    for (auto it = ids.begin(); it != ids.end(); ++it) {
        const std::string who = "broker " + std::to_string(it->value);
        if (std::find(ids.begin(), it, *it) != it)
            return refused(who + " is listed twice in the assignment");
        if (!image.broker(*it)) return refused(who + " is not registered");
        if (metadata::cordoned(image, *it) && !base::contains(current, *it))
            return refused(who + " is cordoned or leaving, and takes no new replicas");
    }
    return std::nullopt;
}

}  // namespace controller
