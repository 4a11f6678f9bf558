#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/kafka/messages/describe_quorum.h"

namespace kafka_client {

/// The quorum of controllers, as DescribeQuorum reports it.
struct Quorum {
    using Replica = kafka::DescribeQuorumResponse::ReplicaState;

    int32_t leader_id = -1;  // -1: not known
    int32_t leader_epoch = 0;
    int64_t high_watermark = 0;
    std::vector<Replica> voters;               // by id
    std::vector<Replica> observers;            // by id
    std::map<int32_t, std::string> addresses;  // HOST:PORT of controller listeners, if reported
};

/// A member of the quorum, as it is shown.
struct QuorumRow {
    int32_t node = 0;
    std::string role;  // leader, voter, observer
    std::string address;
    int64_t log_end = 0;
    std::optional<int64_t> lag;            // entries behind the leader; nothing: not known
    std::optional<int64_t> caught_up_ms;   // since it had all that the leader had
    std::optional<int64_t> last_heard_ms;  // since its last request or response
};
QuorumRow row_of(const Quorum&, const Quorum::Replica&, const char* role);
/// Voters first, each by id.
std::vector<QuorumRow> rows_of(const Quorum&);
/// Whether the member has been silent for longer than any pause of a healthy controller.
bool is_unheard(const Quorum&, const Quorum::Replica& member);
std::vector<int32_t> unheard_voters(const Quorum&);

kafka::DescribeQuorumRequest quorum_request();
/// Fails with a response_error(), or with kInternal if the response lacks the quorum.
base::Result<Quorum> read_quorum(const kafka::DescribeQuorumResponse&);

}  // namespace kafka_client
