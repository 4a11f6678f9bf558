#include "cli/partitions/elect.h"

namespace cli {

base::Result<std::vector<ElectedPartition>> elect_leaders(KafkaClient& client,
                                                          const ElectionScope& scope,
                                                          Election type) {
    kafka::ElectLeadersRequest request;
    request.election_type = static_cast<int8_t>(type);
    request.topic_partitions = scope;
    request.timeout_ms = client.request_timeout_ms();
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::ElectLeadersResponse>(request));
    RETURN_IF_ERROR(
        check_access(response.error_code, "can't elect leaders", "ALTER on this CLUSTER"));
    std::vector<ElectedPartition> out;
    for (const auto& t : response.replica_election_results)
        for (const auto& p : t.partition_result) {
            if (p.error_code == kafka::ErrorCode::election_not_needed) continue;
            if (p.error_code != kafka::ErrorCode::none)
                return failure(p.error_code, p.error_message,
                               "can't elect a leader of partition " +
                                   std::to_string(p.partition_id) + " of '" + t.topic + "'");
            out.push_back({t.topic, p.partition_id});
        }
    return out;
}

}  // namespace cli
