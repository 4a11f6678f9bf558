#include "controller/decisions/tiers.h"

#include "absl/strings/numbers.h"
#include "common/base/contains.h"
#include "common/config/bucket_options.h"
#include "common/metadata/bucket.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link.h"
#include "common/metadata/records.h"
#include "common/metadata/tier.h"
#include "controller/decisions/security.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;

bool is_in_another_bucket(const metadata::Image& image, const base::Tier& current,
                          const base::Tier& proposed) {
    if (proposed.manifest.empty()) return false;
    const int64_t known =
        current.manifest.empty() ? metadata::known_bucket_id(image) : current.bucket_id;
    return known != 0 && known != proposed.bucket_id;
}

kafka::Outcome<Records> tier_records(const metadata::Image& image,
                                     const kafka::CommitTierRequest& request) {
    if (!metadata::tiers_served(image)) return needs_level("Tiers", metadata::kLevelWithTiers);
    if (request.partition_index == kafka::CommitTierRequest::topic_removed) {
        if (image.tier_removals().find(request.topic_id) == nullptr) return Records{};
        return Records{metadata::tier_removal_record(request.topic_id, true)};
    }
    const base::TopicPartition id{request.topic_id, request.partition_index};
    const auto* partition = image.partition(id);
    if (partition == nullptr) return Error{ErrorCode::unknown_topic_id, "the topic is deleted"};
    if (partition->leader.value != request.broker_id ||
        partition->leader_epoch != request.leader_epoch)
        return Error{ErrorCode::fenced_leader_epoch, "the partition has a newer leader epoch"};
    const base::Tier& current = metadata::tier_of(*image.topic(id.topic), id.index);
    if (is_in_another_bucket(image, current, request.tier))
        return Error{ErrorCode::invalid_config,
                     "other brokers upload to another bucket; all need the same bucket.url, and a "
                     "folder must be shared"};
    const auto next = base::accept_proposal(current, request.tier);
    if (!next) return Error{ErrorCode::invalid_update_version, "another manifest came first"};
    return *next == current ? Records{} : Records{metadata::tier_record(id, *next)};
}

kafka::Outcome<Records> bucket_records(const metadata::Image& image,
                                       const kafka::ReportBucketRequest& request) {
    if (!metadata::bucket_served(image))
        return needs_level("Claims of a bucket", metadata::kLevelWithBucket);
    if (request.is_claim &&
        metadata::bucket_in_use(image).value_or(request.bucket_id) != request.bucket_id)
        return Error{ErrorCode::invalid_config, "tiered records are in another bucket"};
    const auto change = request.is_claim ? metadata::after_claim : metadata::after_report;
    const metadata::Bucket next =
        change(image, {request.broker_id}, {request.bucket_id, request.key_ids});
    return next == image.bucket() ? Records{} : Records{metadata::bucket_record(next)};
}

/// The options of a topic that has these configs.
class ProposedConfigs {
  public:
    ProposedConfigs(const State& state, const config::Configs& own)
        : view_(state.configs()), own_(own) {}

    std::string text(const char* option) const {
        return view_.topic(own_, option).value.value_or("");
    }
    bool flag(const char* option) const { return text(option) == "true"; }
    int64_t number(const char* option) const {
        int64_t value = 0;
        return absl::SimpleAtoi(text(option), &value) ? value : -1;
    }

  private:
    config::ConfigView view_;
    const config::Configs& own_;
};

std::optional<std::string> local_retention_problem(const ProposedConfigs& configs,
                                                   const char* local_option,
                                                   const char* overall_option) {
    const int64_t local = configs.number(local_option);
    const int64_t overall = configs.number(overall_option);
    if (local == config::same_as_retention || local == overall) return std::nullopt;
    const std::string given = local_option + ("=" + std::to_string(local));
    const std::string limit = overall_option + ("=" + std::to_string(overall));
    if (configs.flag(config::remote_copy_disable))
        return "with remote.log.copy.disable=true nothing leaves the disk early, so " + given +
               " must be -2, or equal to " + limit;
    if (overall >= 0 && (local < 0 || local > overall))
        return given + " must not exceed " + limit + ", which counts the disk and the bucket";
    return std::nullopt;
}

std::optional<std::string> why_not_tierable(const State& state, const std::string& name) {
    if (!state.configs().broker_bool(config::remote_storage_system_enable))
        return "Tiered Storage functionality is disabled in the broker: start all nodes with "
               "remote.log.storage.system.enable=true, and the brokers with bucket.url";
    if (!metadata::topic_policy(state.image, name).clients_may_manage)
        return "internal topics can't use tiered storage";
    if (const auto topic = state.image.topic(name); topic && metadata::is_read_only_copy(*topic))
        return "the copy of a link can use tiered storage only after its cut-over";
    return std::nullopt;
}

std::optional<std::string> tiering_problem(const State& state, const std::string& name,
                                           const config::Configs& own) {
    const ProposedConfigs configs(state, own);
    const bool was_tiered = metadata::is_tiered(state.image.topic_configs(name));
    if (!metadata::is_tiered(own)) {
        if (!was_tiered || configs.flag(config::remote_delete_on_disable)) return std::nullopt;
        return "switching remote.storage.enable off deletes the topic's records in the bucket: "
               "confirm it with remote.log.delete.on.disable=true, or keep them with "
               "remote.log.copy.disable=true";
    }
    if (!was_tiered)
        if (auto why = why_not_tierable(state, name)) return why;
    // A default that has changed since does not apply to a tiered topic.
    const bool is_policy_ignored = was_tiered && !own.contains("cleanup.policy");
    if (!is_policy_ignored &&
        base::contains(base::split_list(configs.text("cleanup.policy")), "compact"))
        return "a compacted topic can't use tiered storage: set cleanup.policy=delete";
    if (auto why = local_retention_problem(configs, config::local_retention_ms, "retention.ms"))
        return why;
    return local_retention_problem(configs, config::local_retention_bytes, "retention.bytes");
}

}  // namespace

Decision<kafka::CommitTierResponse> commit_tier(const State& state,
                                                const kafka::CommitTierRequest& request) {
    auto records = tier_records(state.image, request);
    if (!records) return {{}, {records.error().code, records.error().message}};
    return {*std::move(records), {}};
}

Decision<kafka::ReportBucketResponse> report_bucket(const State& state,
                                                    const kafka::ReportBucketRequest& request) {
    auto records = bucket_records(state.image, request);
    if (!records) return {{}, {records.error().code, records.error().message}};
    return {*std::move(records), {}};
}

Records end_retention_pause(const State& state, base::TimestampMs now) {
    const config::Configs& configs = state.image.cluster_configs();
    if (!configs.contains(config::retention_pause_start_ms) ||
        configs.contains(config::retention_pause_end_ms))
        return {};
    return {metadata::broker_config_record(metadata::kNoBroker, config::retention_pause_end_ms,
                                           std::to_string(now))};
}

std::optional<Error> tiering_error(const State& state, const std::string& topic,
                                   const config::Configs& configs) {
    if (auto why = tiering_problem(state, topic, configs))
        return Error{ErrorCode::invalid_config, *std::move(why)};
    if (metadata::is_tiered(configs) && !metadata::tiers_served(state.image))
        return needs_level("Tiered topics", metadata::kLevelWithTiers);
    return std::nullopt;
}

}  // namespace controller
