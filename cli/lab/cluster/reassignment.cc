#include "cli/lab/cluster/reassignment.h"

#include <algorithm>
#include <utility>

#include "cli/lab/cluster/controllers.h"
#include "cli/partitions/elect.h"
#include "cli/partitions/reassign.h"
#include "common/base/contains.h"
#include "common/base/function.h"

namespace lab {
namespace {

/// Retries until it succeeds, as another controller may become active meanwhile.
base::Status with_controller(const cli::Common& clients,
                             base::Function<base::Status(cli::KafkaClient&)> send) {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(clients));
    return client.retry([&]() -> base::Status {
        ASSIGN_OR_RETURN(cli::KafkaClient controller, connect_to_controller(client, clients));
        return send(controller);
    });
}

}  // namespace

bool has_settled_on(const PartitionState& state, std::vector<int32_t> replicas) {
    std::vector<int32_t> now = state.replicas;
    std::ranges::sort(now);
    std::ranges::sort(replicas);
    return now == replicas && state.in_sync == replicas;
}

base::Result<RoundTrip> plan_round_trip(int32_t broker, const std::vector<int32_t>& all,
                                        const std::vector<PartitionState>& partitions) {
    const auto has_replica = [&](const PartitionState& p) {
        return base::contains(p.replicas, broker);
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

base::Status move_partition(const cli::Common& clients, const std::string& topic, size_t partition,
                            const std::vector<int32_t>& replicas) {
    return with_controller(clients, [&](cli::KafkaClient& controller) {
        return cli::alter_moves(controller, {{topic, static_cast<int32_t>(partition), replicas}});
    });
}

base::Status elect_preferred(const cli::Common& clients, const std::string& topic,
                             size_t partition) {
    cli::ElectionScope which(std::in_place);
    which->push_back({topic, {static_cast<int32_t>(partition)}});
    return with_controller(clients, [&](cli::KafkaClient& controller) {
        return cli::elect_leaders(controller, which, cli::Election::preferred).status();
    });
}

}  // namespace lab
