#include "lab/cluster/reassignment.h"

#include <algorithm>
#include <utility>

#include "cli/partitions/elect.h"
#include "cli/partitions/reassign.h"
#include "lab/cluster/controllers.h"

namespace lab {

bool has_settled_on(const PartitionState& state, std::vector<int32_t> replicas) {
    std::vector<int32_t> now = state.replicas;
    std::ranges::sort(now);
    std::ranges::sort(replicas);
    return now == replicas && state.in_sync == replicas;
}

base::Result<RoundTrip> plan_round_trip(int32_t broker, const std::vector<int32_t>& all,
                                        const std::vector<PartitionState>& partitions) {
    const auto has_replica = [&](const PartitionState& p) {
        return std::ranges::find(p.replicas, broker) != p.replicas.end();
    };
    auto found = std::ranges::find(partitions, broker, &PartitionState::leader);
    if (found == partitions.end()) found = std::ranges::find_if(partitions, has_replica);
    if (found == partitions.end())
        return base::precondition("broker " + std::to_string(broker) + " has no replica");
    RoundTrip out{.partition = static_cast<size_t>(found - partitions.begin()), .back = {broker}};
    for (const int32_t one : found->replicas)
        if (one != broker) out.away.push_back(one);
    out.back.insert(out.back.end(), out.away.begin(), out.away.end());
    // A sole replica moves to any other broker.
    for (const int32_t one : all)
        if (out.away.empty() && one != broker) out.away.push_back(one);
    if (out.away.empty()) return base::precondition("there is no other broker for its partition");
    return out;
}

base::Status Reassignment::move(size_t partition, const std::vector<int32_t>& replicas) const {
    return with_controller([&](cli::KafkaClient& controller) {
        return cli::alter_moves(controller, {{topic_, static_cast<int32_t>(partition), replicas}});
    });
}

base::Status Reassignment::elect_preferred(size_t partition) const {
    cli::ElectionScope which(std::in_place);
    which->push_back({topic_, {static_cast<int32_t>(partition)}});
    return with_controller([&](cli::KafkaClient& controller) {
        return cli::elect_leaders(controller, which, cli::Election::preferred).status();
    });
}

/// Retries until it succeeds, as another controller may become active meanwhile.
base::Status Reassignment::with_controller(
    base::Function<base::Status(cli::KafkaClient&)> send) const {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(clients_));
    return client.retry([&]() -> base::Status {
        ASSIGN_OR_RETURN(cli::KafkaClient controller, connect_to_controller(client, clients_));
        return send(controller);
    });
}

}  // namespace lab
