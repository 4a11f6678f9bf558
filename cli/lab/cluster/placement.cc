#include "cli/lab/cluster/placement.h"

#include <algorithm>
#include <map>
#include <utility>

#include "cli/cluster/balance.h"
#include "common/base/contains.h"

namespace lab {
namespace {

int64_t spread_of(std::map<int32_t, int64_t> counts, const std::vector<int32_t>& members) {
    int64_t min = INT64_MAX, max = 0;
    for (const int32_t id : members) {
        min = std::min(min, counts[id]);
        max = std::max(max, counts[id]);
    }
    return max - min;
}

}  // namespace

Placement placement_of(const kafka::MetadataResponse& metadata,
                       const std::vector<int32_t>& members) {
    std::map<int32_t, int64_t> replicas, leaders;
    int64_t under_replicated = 0;
    for (const auto& topic : metadata.topics)
        for (const auto& p : topic.partitions) {
            ++leaders[p.leader_id];
            for (const int32_t id : p.replica_nodes) ++replicas[id];
            if (std::ranges::any_of(p.replica_nodes, [&](int32_t id) {
                    return !base::contains(members, id) || !base::contains(p.isr_nodes, id);
                }))
                ++under_replicated;
        }
    return {.replica_spread = spread_of(std::move(replicas), members),
            .leader_spread = spread_of(std::move(leaders), members),
            .under_replicated = under_replicated};
}

bool is_balanced(const kafka::BalanceStatus& status, const std::vector<int32_t>& members) {
    const auto is_listed = [&](int32_t id) { return !cli::balance_state_of(status, id).empty(); };
    const auto is_member_or_empty = [&](const kafka::BalanceStatus::Broker& broker) {
        return base::contains(members, broker.id) || broker.replicas == 0;
    };
    return status.state == kafka::BalanceStatus::balanced &&
           std::ranges::all_of(members, is_listed) &&
           std::ranges::all_of(status.brokers, is_member_or_empty);
}

}  // namespace lab
