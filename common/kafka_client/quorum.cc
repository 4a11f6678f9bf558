#include "common/kafka_client/quorum.h"

#include <algorithm>

#include "common/kafka_client/call.h"
#include "common/kafka_client/endpoint.h"

namespace kafka_client {

namespace {

const Quorum::Replica* find_leader(const Quorum& quorum) {
    const auto found =
        std::ranges::find(quorum.voters, quorum.leader_id, &Quorum::Replica::replica_id);
    return found == quorum.voters.end() ? nullptr : &*found;
}

}  // namespace

QuorumRow row_of(const Quorum& quorum, const Quorum::Replica& replica, const char* role) {
    QuorumRow out;
    out.node = replica.replica_id;
    out.role = replica.replica_id == quorum.leader_id ? "leader" : role;
    const auto address = quorum.addresses.find(out.node);
    if (address != quorum.addresses.end()) out.address = address->second;
    out.log_end = replica.log_end_offset;
    const Quorum::Replica* leader = find_leader(quorum);
    if (leader == nullptr) return out;
    if (replica.log_end_offset >= 0)
        out.lag = std::max<int64_t>(0, leader->log_end_offset - replica.log_end_offset);
    // By the leader's clock, not by this one: the leader has caught up with itself now.
    const int64_t now = leader->last_caught_up_timestamp;
    const auto since = [&](int64_t then) {
        return now >= 0 && then >= 0 ? std::optional(std::max<int64_t>(0, now - then))
                                     : std::nullopt;
    };
    out.caught_up_ms = since(replica.last_caught_up_timestamp);
    if (&replica != leader) out.last_heard_ms = since(replica.last_fetch_timestamp);
    return out;
}

std::vector<QuorumRow> rows_of(const Quorum& quorum) {
    std::vector<QuorumRow> out;
    out.reserve(quorum.voters.size() + quorum.observers.size());
    for (const auto& r : quorum.voters) out.push_back(row_of(quorum, r, "voter"));
    for (const auto& r : quorum.observers) out.push_back(row_of(quorum, r, "observer"));
    return out;
}

bool is_unheard(const Quorum& quorum, const Quorum::Replica& member) {
    constexpr int64_t max_silence_ms = 5000;
    const Quorum::Replica* leader = find_leader(quorum);
    return leader != nullptr && leader->last_caught_up_timestamp >= 0 &&
           member.replica_id != quorum.leader_id &&
           leader->last_caught_up_timestamp - member.last_fetch_timestamp > max_silence_ms;
}

std::vector<int32_t> unheard_voters(const Quorum& quorum) {
    std::vector<int32_t> out;
    for (const auto& r : quorum.voters)
        if (is_unheard(quorum, r)) out.push_back(r.replica_id);
    return out;
}

kafka::DescribeQuorumRequest quorum_request() {
    return {
        .topics = {{.topic_name = "__cluster_metadata", .partitions = {{.partition_index = 0}}}}};
}

base::Result<Quorum> read_quorum(const kafka::DescribeQuorumResponse& response) {
    RETURN_IF_ERROR(response_error(response.error_code, response.error_message));
    if (response.topics.size() != 1 || response.topics[0].partitions.size() != 1)
        return base::internal("the response lacks the quorum of controllers");
    const auto& partition = response.topics[0].partitions[0];
    RETURN_IF_ERROR(response_error(partition.error_code, partition.error_message));
    Quorum out{partition.leader_id,      partition.leader_epoch, partition.high_watermark,
               partition.current_voters, partition.observers,    {}};
    for (auto* replicas : {&out.voters, &out.observers})
        std::ranges::sort(*replicas, {}, &Quorum::Replica::replica_id);
    for (const auto& node : response.nodes)
        if (!node.listeners.empty())
            out.addresses[node.node_id] =
                Endpoint{node.listeners[0].host, node.listeners[0].port}.text();
    return out;
}

}  // namespace kafka_client
