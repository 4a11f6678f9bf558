#include "broker/console/controllers.h"

#include <utility>

#include "common/kafka_client/quorum.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

http::Response quorum_response(const kafka::DescribeQuorumResponse& response) {
    const auto read = kafka_client::read_quorum(response);
    if (!read.ok()) {
        const auto [code, message] = kafka_client::kafka_error(read.status());
        return error_response(response.error_code == kafka::ErrorCode::none ? 503 : 403,
                              code == kafka::ErrorCode::none ? base::message(read.status())
                                                             : error_text(code, message));
    }
    const kafka_client::Quorum& quorum = *read;
    auto members = Json::array();
    const auto add = [&](const auto& replicas, const char* role) {
        for (const auto& replica : replicas) {
            const auto row = kafka_client::row_of(quorum, replica, role);
            members.push_back({{"node", row.node},
                               {"role", row.node == quorum.leader_id ? "active" : role},
                               {"address", row.address},
                               {"behind", or_null(row.lag)},
                               {"responding", !kafka_client::is_unheard(quorum, replica)},
                               {"heard", replica.last_fetch_timestamp},
                               {"caught_up", replica.last_caught_up_timestamp}});
        }
    };
    add(quorum.voters, "voter");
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
    session.respond<kafka::DescribeQuorumResponse>(kafka_client::quorum_request(), quorum_response,
                                                   std::move(reply));
}

}  // namespace broker::console
