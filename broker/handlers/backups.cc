// CreateBackup, DescribeBackups, CutBackup and ClaimBucket.
#include "common/kafka/messages/backups.h"

#include <algorithm>

#include "broker/backup_service.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/scatter.h"
#include "services/transactions/coordinators.h"

namespace broker::handlers {

namespace {

using CutAction = kafka::CutBackupRequest::Action;
using CutEnds = kafka::CutBackupResponse::Ends;
using CutReply = Reply<kafka::CutBackupResponse>;

constexpr int32_t kMaxCommitHoldMs = 5000;

/// Responds with the denial, and returns whether there is one.
template <class Response>
bool deny_on_cluster(const Call& call, const kafka::Right& right, Reply<Response>& reply) {
    const auto denial = authorization_error(call, right);
    if (denial) reply({.error_code = denial->code, .error_message = denial->message});
    return denial.has_value();
}

CutEnds ends_of(const replication::Partition& partition, base::LeaderEpoch epoch, bool is_settled) {
    if (const auto stale = check_epoch(epoch, partition.leader_epoch());
        stale != kafka::ErrorCode::none)
        return {.error_code = stale};
    if (!is_settled || !partition.leading() || !partition.knows_newest())
        return {.error_code = kafka::ErrorCode::offset_not_available};
    const storage::Log& log = partition.log();
    return {.start = partition.tier().start(),
            .local_start = log.start(),
            .end = partition.high_watermark(),
            .purged = log.compaction().purged(),
            .is_compacted = log.compaction().is_or_was_enabled(),
            .bytes = static_cast<int64_t>(log.size_bytes())};
}

void list_cut_ends(const CallPtr& call, const kafka::Right& right,
                   const kafka::CutBackupRequest& request, CutReply reply) {
    scatter<CutEnds>(
        call, right, request.topics,
        [&](const auto& topic, const auto& p) {
            return resolve(*call->local.image, *call->local.newest, {topic.name, {}, false},
                           p.index, call->services.settings.id, p.leader_epoch);
        },
        [](replication::Partition& partition, const auto& p, const auto& found) {
            if (p.suspect_offset >= 0) partition.suspect(p.suspect_offset);
            partition.settle([&partition, epoch = p.leader_epoch, found](bool is_settled) {
                found(ends_of(partition, epoch, is_settled));
            });
        },
        [](const kafka::Error& error) { return CutEnds{.error_code = error.code}; },
        [reply = std::move(reply)](const std::vector<std::vector<CutEnds>>& topics) mutable {
            kafka::CutBackupResponse response;
            for (const auto& ends : topics)
                response.ends.insert(response.ends.end(), ends.begin(), ends.end());
            reply(response);
        });
}

void change_commit_hold(const Call& call, const kafka::CutBackupRequest& request, CutReply reply) {
    auto done = [reply = std::move(reply)](std::vector<int32_t> coordinators) mutable {
        reply({.coordinators = std::move(coordinators)});
    };
    auto& coordinators = call.services.transactions;
    if (request.action == CutAction::release_commits)
        return coordinators.release_commits(call.local.shard, request.id, std::move(done));
    const std::chrono::milliseconds duration(std::clamp(request.duration_ms, 0, kMaxCommitHoldMs));
    coordinators.hold_commits(call.local.shard, request.id, duration, std::move(done));
}

}  // namespace

void create_backup(CallPtr call, kafka::CreateBackupRequest request,
                   Reply<kafka::CreateBackupResponse> reply) {
    constexpr auto to_create = kafka::right(kafka::ApiKey::create_backup, rights::Operation::alter,
                                            rights::ResourceType::cluster);
    if (deny_on_cluster(*call, to_create, reply)) return;
    const auto run = call->services.backups->create(request.full);
    if (run.ok()) return reply({.run = *run});
    reply({.error_code = kafka::ErrorCode::invalid_config,
           .error_message = base::message(run.status())});
}

void describe_backups(CallPtr call, kafka::DescribeBackupsRequest request,
                      Reply<kafka::DescribeBackupsResponse> reply) {
    constexpr auto to_describe =
        kafka::right(kafka::ApiKey::describe_backups, rights::Operation::describe,
                     rights::ResourceType::cluster);
    if (deny_on_cluster(*call, to_describe, reply)) return;
    BackupService& backups = *call->services.backups;
    if (!request.refresh) return reply(backups.describe());
    io::Shard& shard = call->local.shard;
    backups.refresh([&backups, &shard, reply = std::move(reply)]() mutable {
        shard.post([response = backups.describe(), reply = std::move(reply)]() mutable {
            reply(response);
        });
    });
}

void claim_bucket(CallPtr call, kafka::ClaimBucketRequest request,
                  Reply<kafka::ClaimBucketResponse> reply) {
    constexpr auto to_claim = kafka::right(kafka::ApiKey::claim_bucket, rights::Operation::alter,
                                           rights::ResourceType::cluster);
    if (deny_on_cluster(*call, to_claim, reply)) return;
    const int32_t self = call->services.settings.id.value;
    if (request.broker_id != self || !call->local.claim_bucket)
        return reply({.error_code = kafka::ErrorCode::invalid_request,
                      .error_message = "the request has reached broker " + std::to_string(self)});
    call->local.claim_bucket([reply = std::move(reply)](const base::Status& status) mutable {
        if (status.ok()) return reply({});
        reply({.error_code = kafka::ErrorCode::invalid_config,
               .error_message = base::message(status)});
    });
}

void cut_backup(CallPtr call, kafka::CutBackupRequest request, CutReply reply) {
    constexpr auto to_cut =
        kafka::right(kafka::ApiKey::cut_backup, rights::Operation::cluster_action,
                     rights::ResourceType::cluster);
    if (deny_on_cluster(*call, to_cut, reply)) return;
    switch (request.action) {
        case CutAction::list_ends:
            return list_cut_ends(call, to_cut, request, std::move(reply));
        case CutAction::hold_commits:
        case CutAction::release_commits:
            return change_commit_hold(*call, request, std::move(reply));
        case CutAction::pause_compaction:
        case CutAction::extend_pause:
        case CutAction::resume_compaction:
            if (call->services.backups->change_pause(request)) return reply({});
            return reply({.error_code = kafka::ErrorCode::operation_not_attempted,
                          .error_message = "its compaction is not paused for this backup"});
    }
    reply({.error_code = kafka::ErrorCode::unsupported_version,
           .error_message = "the action is unknown"});
}

}  // namespace broker::handlers
