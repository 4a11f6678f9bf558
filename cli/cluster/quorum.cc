#include "cli/cluster/quorum.h"

#include <nlohmann/json.hpp>

namespace cli {
namespace {

std::string ago(const std::optional<int64_t>& ms) {
    if (!ms) return "-";
    constexpr int64_t a_second = 1000, a_minute = 60 * a_second;
    return *ms < a_minute ? std::to_string(*ms) + " ms" : std::to_string(*ms / a_second) + " s";
}

Json or_null(const std::optional<int64_t>& value) { return value ? Json(*value) : Json(); }

}  // namespace

std::vector<int32_t> responsive_observers(const Quorum& quorum) {
    std::vector<int32_t> out;
    for (const auto& r : quorum.observers)
        if (!is_unheard(quorum, r)) out.push_back(r.replica_id);
    return out;
}

base::Result<Quorum> quorum_of(const kafka::DescribeQuorumResponse& answer) {
    auto quorum = kafka_client::read_quorum(answer);
    RETURN_IF_ERROR(check_operation(quorum.status(), "can't describe the quorum of controllers"));
    return quorum;
}

Table table_of(const std::vector<QuorumRow>& rows) {
    Table out({"NODE", "ROLE", "ADDRESS", "LOG END", "LAG", "CAUGHT UP", "LAST HEARD"});
    for (const QuorumRow& r : rows)
        out.add({std::to_string(r.node), r.role, r.address.empty() ? "-" : r.address,
                 r.log_end < 0 ? "-" : std::to_string(r.log_end),
                 r.lag ? std::to_string(*r.lag) : "-", ago(r.caught_up_ms), ago(r.last_heard_ms)});
    return out;
}

Json json_of(const std::vector<QuorumRow>& rows) {
    auto out = Json::array();
    for (const QuorumRow& r : rows)
        out.push_back({{"node", r.node},
                       {"role", r.role},
                       {"address", r.address.empty() ? Json() : Json(r.address)},
                       {"log_end", r.log_end < 0 ? Json() : Json(r.log_end)},
                       {"lag", or_null(r.lag)},
                       {"caught_up_ms_ago", or_null(r.caught_up_ms)},
                       {"last_heard_ms_ago", or_null(r.last_heard_ms)}});
    return out;
}

base::Result<Quorum> describe_quorum(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto answer,
                     client.call<kafka::DescribeQuorumResponse>(kafka_client::quorum_request()));
    return quorum_of(answer);
}

}  // namespace cli
