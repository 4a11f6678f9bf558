#include "broker/console/controllers.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/time.h"
#include "io/host.h"
#include "kafka/messages/describe_quorum.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

using Quorum = kafka::DescribeQuorumResponse;

/// Members respond to several heartbeats a second.
constexpr base::TimestampMs kSilentAfterMs = 3000;

http::Response quorum_response(const Quorum& response) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response(403, error_text(response.error_code, response.error_message));
    if (response.topics.empty() || response.topics[0].partitions.empty())
        return error_response(503, "the quorum is missing in the answer");
    const auto& quorum = response.topics[0].partitions[0];
    if (quorum.error_code != kafka::ErrorCode::none)
        return error_response(503, error_text(quorum.error_code, quorum.error_message));
    std::map<int32_t, std::string> addresses;
    for (const auto& node : response.nodes)
        if (!node.listeners.empty())
            addresses[node.node_id] = io::host_port(node.listeners[0].host, node.listeners[0].port);
    int64_t end = quorum.high_watermark;
    base::TimestampMs now = 0;  // by the leader's clock, like all times here
    for (const auto& voter : quorum.current_voters) {
        if (voter.replica_id != quorum.leader_id) continue;
        end = std::max(end, voter.log_end_offset);
        now = voter.last_fetch_timestamp;
    }
    auto members = Json::array();
    const auto add = [&](const auto& replicas, const char* role) {
        for (const auto& replica : replicas) {
            const bool known = replica.log_end_offset >= 0;
            members.push_back(
                {{"node", replica.replica_id},
                 {"role", replica.replica_id == quorum.leader_id ? "active" : role},
                 {"address", addresses[replica.replica_id]},
                 {"behind",
                  known ? Json(std::max<int64_t>(0, end - replica.log_end_offset)) : Json()},
                 {"responding", now - replica.last_fetch_timestamp < kSilentAfterMs},
                 {"heard", replica.last_fetch_timestamp},
                 {"caught_up", replica.last_caught_up_timestamp}});
        }
    };
    add(quorum.current_voters, "voter");
    add(quorum.observers, "observer");
    return json_response({{"leader", quorum.leader_id},
                          {"epoch", quorum.leader_epoch},
                          {"high_watermark", quorum.high_watermark},
                          {"members", std::move(members)}});
}

}  // namespace

http::Response no_quorum(const std::vector<VoterSettings>& voters) {
    std::string reason = "no controller is active, or this broker can't reach it";
    const char* separator = ". Start a majority of the voters: ";
    for (const auto& voter : voters)
        reason += fmt::format("{}node {} at {}", std::exchange(separator, ", "), voter.id.value,
                              voter.address);
    return error_response(503, reason);
}

void describe_controllers(const Session& session, Reply reply) {
    kafka::DescribeQuorumRequest request;
    request.topics.push_back(
        {.topic_name = "__cluster_metadata", .partitions = {{.partition_index = 0}}});
    session.respond<Quorum>(request, quorum_response, std::move(reply));
}

}  // namespace broker::console
