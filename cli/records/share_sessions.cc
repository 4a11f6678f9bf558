#include "cli/records/share_sessions.h"

#include <string>
#include <utility>

#include "cli/cluster/partition_leaders.h"
#include "common/kafka/session_epoch.h"

namespace cli {

int32_t ShareSessions::Session::take_epoch() {
    return std::exchange(epoch, kafka::next_session_epoch(epoch));
}

base::Result<kafka::ShareFetchResponse> ShareSessions::fetch(
    int32_t leader, const std::vector<kafka::TopicIdPartitions>& partitions, int32_t max_records,
    int32_t wait_ms, base::Bytes& body) {
    constexpr int8_t record_limit_mode = 1;
    Session& session = sessions_[leader];
    if (session.partitions != partitions) session = {.epoch = 0, .partitions = partitions};
    kafka::ShareFetchRequest request{.group_id = member_.group(),
                                     .member_id = member_.id(),
                                     .share_session_epoch = session.take_epoch(),
                                     .max_wait_ms = wait_ms,
                                     .min_bytes = 1,
                                     .max_bytes = 8 << 20,
                                     .max_records = max_records,
                                     .batch_size = max_records,
                                     .share_acquire_mode = record_limit_mode};
    // The session remembers them, but behind one address they determine the broker.
    for (const auto& topic : partitions) {
        auto& requested = request.topics.emplace_back();
        requested.topic_id = topic.topic_id;
        for (const int32_t index : topic.partitions) requested.partitions.push_back({index, {}});
    }
    ASSIGN_OR_RETURN(Connection* const connection, client_.broker(leader));
    ASSIGN_OR_RETURN(auto response, connection->call_into<kafka::ShareFetchResponse>(
                                        body, request, client_.deadline()));
    RETURN_IF_ERROR(check_error(response, "can't fetch from broker " + std::to_string(leader)));
    return response;
}

base::Status ShareSessions::acknowledge(int32_t leader, ShareAcknowledgements topics) {
    const kafka::ShareAcknowledgeRequest request{
        .group_id = member_.group(),
        .member_id = member_.id(),
        .share_session_epoch = sessions_[leader].take_epoch(),
        .topics = std::move(topics)};
    ASSIGN_OR_RETURN(const auto response, client_.call<kafka::ShareAcknowledgeResponse>(
                                              client_.broker(leader), request));
    RETURN_IF_ERROR(check_error(response, "broker " + std::to_string(leader)));
    for (const auto& topic : response.responses)
        for (const auto& partition : topic.partitions)
            RETURN_IF_ERROR(check_error(
                partition,
                partition_text({member_.topic_name(topic.topic_id), partition.partition_index})));
    return base::ok();
}

void ShareSessions::close() {
    for (auto& [leader, session] : sessions_) {
        session.epoch = kafka::final_session_epoch;
        if (!acknowledge(leader, {}).ok()) client_.disconnect();
    }
    clear();
}

}  // namespace cli
