#include "cli/cluster/balance.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "cli/cluster/alter_configs.h"
#include "cli/cluster/features.h"
#include "common/base/contains.h"
#include "common/config/balancer_options.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "common/metadata/features.h"

namespace cli {
namespace {

struct BalancerReply {
    int16_t level = 0;     // of metadata.version
    BalanceStatus status;  // empty: there is no balancer
};

base::Result<BalancerReply> query_balancer(KafkaClient& client, int8_t query, Deadline deadline) {
    BalancerReply out;
    ASSIGN_OR_RETURN(Connection * broker, client.any());
    ASSIGN_OR_RETURN(out.level, finalized_level(*broker, metadata::kMetadataVersion, deadline));
    if (out.level < metadata::kLevelWithBalancer) return out;
    kafka::ListPartitionReassignmentsRequest request;
    request.timeout_ms = client.request_timeout_ms();
    request.topics.emplace();  // no rows are needed
    request.balance = query;
    ASSIGN_OR_RETURN(auto response,
                     broker->call<kafka::ListPartitionReassignmentsResponse>(request, deadline));
    RETURN_IF_ERROR(check_error(response, "can't get the balancer's status"));
    out.status = std::move(response.balance);
    return out;
}

}  // namespace

base::Result<BalanceStatus> balance_status(KafkaClient& client, int8_t query) {
    ASSIGN_OR_RETURN(auto reply, query_balancer(client, query, client.deadline()));
    if (!reply.status.state.empty()) return std::move(reply.status);
    if (reply.level > 0 && reply.level < metadata::kLevelWithBalancer)
        return base::precondition(
            "the balancer needs metadata.version " + std::to_string(metadata::kLevelWithBalancer) +
            ", and this cluster is at " + std::to_string(reply.level) +
            "\nUpgrade all nodes, then: moldau cluster features upgrade, and moldau balance "
            "resume");
    return base::precondition(
        "this cluster has no balancer; Apache Kafka has none\nTo move replicas there: moldau "
        "partition move, or moldau broker decommission");
}

base::Result<BalanceStatus> balance_status_if_any(KafkaClient& client) {
    ASSIGN_OR_RETURN(auto reply,
                     query_balancer(client, kafka::BalanceQuery::status, client.deadline()));
    return std::move(reply.status);
}

BalanceStatus balance_status_or_empty(KafkaClient& client, int8_t query) {
    constexpr std::chrono::seconds timeout{1};
    auto reply = query_balancer(client, query, client.deadline_within(timeout));
    if (reply.ok()) return std::move(reply->status);
    client.disconnect();  // the response may still arrive
    return {};
}

base::Status require_balancer_on(const BalanceStatus& status) {
    if (status.state != BalanceStatus::off) return base::ok();
    return base::precondition(
        "the balancer is off, so no replica moves\nTo turn it on: moldau balance resume");
}

base::Status enable_balancer(KafkaClient& client, bool enabled) {
    return alter_configs(
        client, {{ConfigOf::broker, "", {{config::balancer_enable, enabled ? "true" : "false"}}}},
        enabled ? "can't resume the balancer" : "can't pause the balancer");
}

std::string balance_state_of(const BalanceStatus& status, int32_t broker) {
    const auto found = std::ranges::find(status.brokers, broker, &BalanceStatus::Broker::id);
    return found == status.brokers.end() ? "" : found->state;
}

bool is_closed_state(std::string_view state) {
    return state == "cordoned" || state == "leaving" || state == "left";
}

std::vector<int32_t> brokers_in_state(const BalanceStatus& status, std::string_view state) {
    std::vector<int32_t> out;
    for (const auto& broker : status.brokers)
        if (broker.state == state) out.push_back(broker.id);
    return out;
}

void remove_pending_copies(const BalanceStatus& status, kafka::MetadataResponse& metadata) {
    std::map<std::pair<std::string, int32_t>, const BalanceStatus::Move*> copies;
    for (const auto* moves : {&status.moves, &status.planned})
        for (const auto& move : *moves)
            if (!move.leadership) copies.try_emplace({move.topic, move.partition}, &move);
    if (copies.empty()) return;
    for (auto& topic : metadata.topics)
        for (auto& p : topic.partitions) {
            const auto found = copies.find({topic.name.value_or(""), p.partition_index});
            if (found == copies.end()) continue;
            const auto& move = *found->second;
            // Without its source the move is complete, and the new replica counts.
            if (base::contains(p.replica_nodes, move.from) && !base::contains(p.isr_nodes, move.to))
                std::erase(p.replica_nodes, move.to);
        }
}

}  // namespace cli
