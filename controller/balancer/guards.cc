#include "controller/balancer/guards.h"

#include <algorithm>
#include <set>
#include <string>

#include "common/base/broker_list.h"
#include "common/config/balancer_options.h"
#include "common/metadata/broker_flags.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"
#include "controller/balancer/model.h"
#include "controller/balancer/settings.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/security.h"

namespace balancer {

namespace {

using controller::BrokerIds;

/// The brokers for which the records set a boolean option.
BrokerIds flagged(const controller::Records& records, std::string_view option) {
    BrokerIds out;
    for (const auto& record : records) {
        const auto& c = record.config();
        if (c.resource_type() == metadata::v1::RESOURCE_BROKER && c.name() == option &&
            c.value() == "true")
            out.push_back(metadata::parse_broker(c.resource_name()).value());
    }
    return out;
}

std::string name_of(const metadata::Topic& topic, const metadata::Partition& p) {
    return topic.name + "-" + std::to_string(p.index);
}

/// Why the partition does not fit on the brokers that stay; empty if it does.
std::string placement_problem(const Model& model, const Partition& p) {
    std::set<uint32_t> racks_now, racks_left;
    size_t brokers_left = 0;
    for (BrokerIndex b = 0; b < model.brokers.size(); ++b) {
        const Broker& broker = model.brokers[b];
        if (!broker.registered) continue;
        if (p.has(b)) racks_now.insert(broker.rack);
        if (p.has(b) ? broker.leaving : (broker.cordoned || !broker.up)) continue;
        ++brokers_left;
        racks_left.insert(broker.rack);
    }
    const auto name = name_of(*model.topics[p.topic].row, *p.row);
    if (brokers_left < p.replicas.size())
        return name + " has " + std::to_string(p.replicas.size()) + " replicas, but only " +
               std::to_string(brokers_left) + " brokers could hold them";
    if (racks_left.size() < racks_now.size())
        return name + " is in " + std::to_string(racks_now.size()) + " racks, but only " +
               std::to_string(racks_left.size()) + " would be left";
    return {};
}

std::string room_problem(const Model& model) {
    double needed = 0, room = 0;
    for (const Broker& b : model.brokers) {
        if (b.leaving) needed += static_cast<double>(b.bytes);
        if (!b.up || b.cordoned) continue;
        if (!b.disk) return {};
        room += std::max(0.0, max_repair_usage - b.final_usage()) *
                static_cast<double>(b.disk->total_bytes);
    }
    if (needed <= room) return {};
    const auto mebibytes = [](double bytes) {
        return std::to_string(static_cast<int64_t>(bytes) >> 20);
    };
    return mebibytes(needed) + " MiB would move, but the other brokers have room for " +
           mebibytes(room) + " MiB";
}

std::string why_not_leaving(const metadata::Image& after, const BrokerIds& leaving,
                            const Voters& voters, const Loads& loads) {
    const Model model(after, loads);
    // Partitions with as many replicas in as many racks fare alike, unless they are on brokers that
    // take no new ones.
    std::set<std::vector<BrokerIndex>> checked;
    for (const auto id : leaving) {
        for (const PartitionIndex i : model.brokers[model.index_of(id)].replicas) {
            const Partition& p = model.partitions[i];
            std::vector<BrokerIndex> shape;
            for (const BrokerIndex b : p.replicas) {
                const Broker& broker = model.brokers[b];
                const bool special = !broker.leaving && !broker.is_target();
                shape.push_back(special ? model.racks + b : broker.rack);
            }
            std::ranges::sort(shape);
            if (!checked.insert(std::move(shape)).second) continue;
            if (auto problem = placement_problem(model, p); !problem.empty()) return problem;
        }
    }
    for (const auto id : leaving)
        if (voters.contains(id))
            return "node " + std::to_string(id.value) +
                   " is a voter of the quorum; first run moldau controller remove " +
                   std::to_string(id.value);
    return room_problem(model);
}

std::string quorum_problem(const metadata::Image& after, const BrokerIds& approved,
                           const Voters& voters) {
    const auto is_voter = [&](base::BrokerId id) { return voters.contains(id); };
    // A quorum of one or two never survives a stop, so waiting would not help.
    if (voters.size() <= 2 || std::ranges::none_of(approved, is_voter)) return {};
    const auto running = std::ranges::count_if(voters, [&](const auto& voter) {
        const auto [id, connected] = voter;
        return after.broker(id) == nullptr
                   ? connected
                   : after.active(id) && !metadata::stop_approved(after, id);
    });
    if (static_cast<size_t>(running) * 2 > voters.size()) return {};
    return "only " + std::to_string(running) + " of " + std::to_string(voters.size()) +
           " voters would be left";
}

/// The fewest in-sync replicas that the partition may have without the `stopping` brokers, now or
/// when its move is complete. nullopt if it does not depend on any of the newly `approved` ones.
std::optional<int64_t> in_sync_without(const metadata::Partition& p, const BrokerIds& approved,
                                       const BrokerIds& stopping) {
    using controller::without;
    // A partition with one replica goes offline whenever its broker stops.
    if (p.max_min_isr() == 1) return std::nullopt;
    BrokerIds later = without(p.isr, p.adding_replicas);
    later.insert(later.end(), p.adding_replicas.begin(), p.adding_replicas.end());
    if (without(later, approved).size() == later.size()) return std::nullopt;
    return std::min(std::ssize(without(p.isr, stopping)),
                    std::ssize(without(without(later, p.removing_replicas), stopping)));
}

std::string why_not_stopping(const controller::State& after, const BrokerIds& approved,
                             const Voters& voters) {
    BrokerIds stopping;
    for (const auto& [id, broker] : after.image.brokers())
        if (metadata::stop_approved(after.image, id) && after.image.active(id))
            stopping.push_back(id);
    const BrokerIds others = controller::without(stopping, approved);
    const std::string beside = others.empty() ? ""
                                              : ", counting brokers " + base::broker_list(others) +
                                                    ", which are about to stop";
    const metadata::PartitionStates states(after.image, after.static_configs);
    for (const auto& [name, topic] : after.image.topics()) {
        for (const auto& p : topic->partitions) {
            const auto left = in_sync_without(*p, approved, stopping);
            const int min_isr = states.of(*topic, *p).min_isr;
            if (left && *left < min_isr)
                return name_of(*topic, *p) + " would have " + std::to_string(*left) +
                       " in-sync replicas of the " + std::to_string(min_isr) + " that it needs" +
                       beside;
        }
    }
    const auto problem = quorum_problem(after.image, approved, voters);
    return problem.empty() ? problem : problem + beside;
}

kafka::Error violation(const BrokerIds& brokers, const std::string& verb, const std::string& why) {
    return {kafka::ErrorCode::policy_violation, (brokers.size() == 1 ? "broker " : "brokers ") +
                                                    base::broker_list(brokers) + " can't " + verb +
                                                    ": " + why};
}

}  // namespace

std::optional<kafka::Error> check_broker_flags(const controller::State& state,
                                               const controller::Records& records,
                                               const Voters& voters, const Loads& loads) {
    const BrokerIds leaving = flagged(records, config::broker_leaving);
    const BrokerIds approved = flagged(records, config::broker_stop_approved);
    if (leaving.empty() && approved.empty()) return std::nullopt;
    if (!metadata::balancer_served(state.image))
        return controller::needs_level("Leaving brokers and approved stops",
                                       metadata::kLevelWithBalancer);
    const auto image = controller::replayed(state, records);
    if (!leaving.empty())
        if (const auto why = why_not_leaving(*image, leaving, voters, loads); !why.empty())
            return violation(leaving, "leave", why);
    if (approved.empty()) return std::nullopt;
    const auto why = why_not_stopping({*image, state.static_configs, state.self}, approved, voters);
    if (why.empty()) return std::nullopt;
    return violation(approved, "stop yet", why);
}

}  // namespace balancer
