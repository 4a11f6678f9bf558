#include "broker/console/backups.h"

#include <ranges>
#include <utility>

#include "broker/console/kafka_status.h"
#include "common/kafka/backup_status.h"
#include "common/kafka/messages/deleted_topics.h"

namespace broker::console {

namespace {

constexpr size_t kMaxRestorableRows = 200;

http::Response deleted_topics_response(const kafka::DescribeDeletedTopicsResponse& response) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response_for(response.error_code, response.error_message);
    auto rows = Json::array();
    for (const auto& topic : std::views::reverse(response.topics))
        if (rows.size() < kMaxRestorableRows)
            rows.push_back({{"topic", topic.name},
                            {"partitions", topic.partitions},
                            {"deleted_ms", topic.deleted_ms},
                            {"expires_ms", topic.expires_ms}});
    return json_response({{"topics", std::move(rows)}, {"count", response.topics.size()}});
}

}  // namespace

http::Response backups_response(const kafka::DescribeBackupsResponse& state,
                                base::TimestampMs now) {
    auto rows = Json::array();
    for (const kafka::BackupSummary& one : std::views::reverse(state.backups))
        if (rows.size() < kMaxRestorableRows)
            rows.push_back({{"id", one.id},
                            {"time_ms", one.time_ms},
                            {"topics", one.topics},
                            {"excluded_topics", one.excluded_topics},
                            {"bytes", one.bytes},
                            {"uploaded_bytes", one.uploaded_bytes},
                            {"incomplete_partitions", one.incomplete_partitions},
                            {"first_gap", one.first_gap},
                            {"error", one.error}});
    return json_response({{"backups", std::move(rows)},
                          {"count", state.backups.size()},
                          {"list_error", state.list_error},
                          {"problem", kafka::backup_status(state, now).problem}});
}

void list_deleted_topics(const Session& session, const Query&, Reply reply) {
    if (session.image().deleted_topics().empty()) return reply(deleted_topics_response({}));
    session.respond<kafka::DescribeDeletedTopicsResponse>(
        kafka::DescribeDeletedTopicsRequest(),
        [](const auto& response) { return deleted_topics_response(response); }, std::move(reply));
}

}  // namespace broker::console
