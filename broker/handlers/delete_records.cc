#include "common/kafka/messages/delete_records.h"

#include "broker/backup_service.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/scatter.h"
#include "broker/requests/resolve.h"
#include "common/metadata/internal_topics.h"

namespace broker::handlers {

namespace {

using kafka::DeleteRecordsRequest;
using kafka::DeleteRecordsResponse;
using kafka::ErrorCode;
using DeletedRecords = DeleteRecordsResponse::DeleteRecordsPartitionResult;

DeletedRecords not_deleted(const kafka::Error& error) {
    return {.low_watermark = -1, .error_code = error.code};
}

/// A topic that is only compacted keeps the last record of each key, whatever a client wants.
bool deletes(const config::ConfigView& configs, const std::string& topic) {
    const auto policy = configs.topic_list(topic, "cleanup.policy");
    return policy != std::vector<std::string>{"compact"};
}

void delete_at_once(const CallPtr& call, const DeleteRecordsRequest& request,
                    Reply<DeleteRecordsResponse> reply) {
    constexpr auto to_delete = kafka::right(kafka::ApiKey::delete_records,
                                            rights::Operation::remove, rights::ResourceType::topic);
    const auto place = [&](const auto& topic, const auto& p) {
        auto at = resolve(*call->local.image, *call->local.newest, {topic.name, {}, false},
                          p.partition_index, call->services.settings.id);
        // Positions of groups are not for a client to cut.
        if (at.error == ErrorCode::none && !metadata::topic_policy(*at.topic).clients_may_trim)
            at.error = ErrorCode::invalid_topic_exception;
        if (at.error == ErrorCode::none && !deletes(configs(*call), topic.name))
            at.error = ErrorCode::policy_violation;
        return at;
    };
    const std::chrono::milliseconds timeout(request.timeout_ms);
    const auto ask = [timeout](replication::Partition& partition, const auto& asked,
                               const auto& found) {
        partition.delete_records(asked.offset, timeout, [found](const auto& low) {
            found(low.ok() ? DeletedRecords{.low_watermark = *low} : not_deleted(low.error()));
        });
    };
    scatter<DeletedRecords>(
        call, to_delete, request.topics, place, ask, not_deleted,
        [topics = request.topics,
         reply = std::move(reply)](std::vector<std::vector<DeletedRecords>> found) mutable {
            DeleteRecordsResponse response;
            for (size_t t = 0; t < topics.size(); ++t) {
                for (size_t p = 0; p < found[t].size(); ++p)
                    found[t][p].partition_index = topics[t].partitions[p].partition_index;
                response.topics.push_back({topics[t].name, std::move(found[t])});
            }
            reply(response);
        });
}

/// A backup that has begun would miss the records, so the deletion waits for it until `deadline`.
void delete_after_backup(CallPtr call, DeleteRecordsRequest request, base::InstantMs deadline,
                         Reply<DeleteRecordsResponse> reply) {
    constexpr std::chrono::milliseconds poll_interval{20};
    io::Shard& shard = call->local.shard;
    const BackupService* backups = call->services.backups;
    if (backups == nullptr || shard.now() >= deadline || !backups->is_paused())
        return delete_at_once(call, request, std::move(reply));
    const auto timer = std::make_shared<std::unique_ptr<io::Timer>>();
    *timer =
        shard.after(poll_interval, [timer, call = std::move(call), request = std::move(request),
                                    deadline, reply = std::move(reply)]() mutable {
            const auto spent = std::move(*timer);
            delete_after_backup(std::move(call), std::move(request), deadline, std::move(reply));
        });
}

}  // namespace

void delete_records(CallPtr call, DeleteRecordsRequest request,
                    Reply<DeleteRecordsResponse> reply) {
    constexpr int32_t max_wait_ms = 15'000;
    const base::InstantMs deadline =
        call->local.shard.now() + std::min(request.timeout_ms / 2, max_wait_ms);
    delete_after_backup(std::move(call), std::move(request), deadline, std::move(reply));
}

}  // namespace broker::handlers
