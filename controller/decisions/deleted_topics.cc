#include "controller/decisions/deleted_topics.h"

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "common/config/broker_options.h"
#include "common/metadata/deleted_topic.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"
#include "controller/decisions/broker_ids.h"
#include "controller/decisions/recovery.h"
#include "controller/decisions/topics.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;
using metadata::DeletedTopic;

int64_t record_retention_ms(const State& state, const metadata::Topic& topic) {
    const auto value = [&](const char* option) {
        return state.configs().topic(*topic.configs, option).value.value_or("");
    };
    int64_t out = -1;
    return value("cleanup.policy").contains("delete") &&
                   absl::SimpleAtoi(value("retention.ms"), &out)
               ? out
               : -1;
}

base::TimestampMs expiry_of(const DeletedTopic& deleted, int64_t retention_ms) {
    base::TimestampMs expiry = 0;
    return __builtin_add_overflow(deleted.deleted_ms, retention_ms, &expiry) ? INT64_MAX : expiry;
}

BrokerIds remaining_witnesses(const DeletedTopic& deleted, const metadata::Partition& p) {
    return without(metadata::last_complete_replicas(p), deleted.lost_brokers);
}

/// Any replica may have crashed since the deletion, so the logs decide who leads.
metadata::Partition undeleted_partition(const DeletedTopic& deleted,
                                        const metadata::Partition& old) {
    metadata::Partition p = awaiting_log_reports(old, 1);
    p.last_known_elr = remaining_witnesses(deleted, old);
    p.undelete_epoch = p.leader_epoch;
    if (awaits_recovery_election(old)) p.last_recovery.epoch = p.leader_epoch;
    return p;
}

std::optional<Error> undeletion_error(const State& state, const metadata::Topic& topic,
                                      const std::string& name) {
    if (auto error = refused_topic_name(state, name)) return error;
    if (name == topic.name) return std::nullopt;
    if (!metadata::topic_policy(name).clients_may_manage)
        return Error{ErrorCode::invalid_topic_exception,
                     name + " is the name of an internal topic"};
    if (topic.copy && state.image.link(topic.copy->link))
        return Error{ErrorCode::policy_violation,
                     "link " + topic.copy->link + " has copied this topic under the name " +
                         topic.name + ": keep the name, or delete the link first"};
    return std::nullopt;
}

kafka::Outcome<Records> undelete(const State& state, const DeletedTopic& deleted,
                                 const std::string& name) {
    const metadata::Topic& topic = *deleted.topic;
    if (auto error = undeletion_error(state, topic, name)) return *std::move(error);
    Records records{metadata::undelete_topic_record(topic.id, name)};
    for (const auto& p : topic.partitions)
        records.push_back(metadata::partition_record(topic.id, undeleted_partition(deleted, *p)));
    return records;
}

kafka::Outcome<Records> alteration(const State& state,
                                   const kafka::AlterDeletedTopicRequest& request) {
    using Action = kafka::AlterDeletedTopicRequest::Action;
    if (request.action != Action::undelete && request.action != Action::erase)
        return Error{ErrorCode::invalid_request, "unknown action"};
    if (const DeletedTopic* deleted = state.image.deleted_topic(request.topic_id)) {
        if (request.action == Action::undelete) return undelete(state, *deleted, request.name);
        return Records{metadata::remove_topic_record(request.topic_id)};
    }
    const auto topic = state.image.topic(request.topic_id);
    if (!topic)
        return Error{ErrorCode::unknown_topic_id, "the topic has been erased, or never existed"};
    if (request.action == Action::undelete && topic->name == request.name) return Records{};
    return Error{ErrorCode::topic_already_exists,
                 "the topic is not deleted, and has the name " + topic->name};
}

/// Returns the longest prefix of names that has more than half of these topics' partitions. ACLs
/// confine a tenant to a prefix, so this finds the one that has deleted most. It may be empty.
std::string_view majority_prefix(std::vector<const DeletedTopic*> topics, size_t partitions) {
    const auto name_of = [](const DeletedTopic* one) -> std::string_view {
        return one->topic->name;
    };
    std::ranges::sort(topics, {}, name_of);
    std::string_view longest;
    size_t end = 0, in_window = 0;
    // In sorted names, those of a window share what its first and its last share.
    for (const DeletedTopic* first : topics) {
        for (; end < topics.size() && 2 * in_window <= partitions; ++end)
            in_window += topics[end]->topic->partitions.size();
        if (2 * in_window <= partitions) break;
        const std::string_view name = name_of(first);
        const std::string_view shared(name.begin(),
                                      std::ranges::mismatch(name, name_of(topics[end - 1])).in1);
        if (shared.size() > longest.size()) longest = shared;
        in_window -= first->topic->partitions.size();
    }
    return longest;
}

}  // namespace

int64_t deleted_topic_retention_ms(const State& state) {
    if (!metadata::safeguards_served(state.image)) return 0;
    return state.configs().broker_int(config::kDeletedTopicRetention);
}

bool can_be_kept(const metadata::Topic& topic) {
    return !metadata::is_read_only_copy(topic) && metadata::topic_policy(topic).clients_may_manage;
}

kafka::DescribeDeletedTopicsResponse describe_deleted_topics(
    const State& state, const kafka::DescribeDeletedTopicsRequest& request) {
    kafka::DescribeDeletedTopicsResponse out{.retention_ms = deleted_topic_retention_ms(state)};
    for (const DeletedTopic* deleted : metadata::deleted_topics_by_age(state.image)) {
        const metadata::Topic& topic = *deleted->topic;
        if (request.name && *request.name != topic.name) continue;
        out.topics.push_back({.name = topic.name,
                              .topic_id = topic.id,
                              .partitions = static_cast<int32_t>(topic.partitions.size()),
                              .deleted_ms = deleted->deleted_ms,
                              .expires_ms = expiry_of(*deleted, out.retention_ms),
                              .lost_partitions = {},
                              .record_retention_ms = record_retention_ms(state, topic)});
        for (const auto& p : topic.partitions)
            if (remaining_witnesses(*deleted, *p).empty())
                out.topics.back().lost_partitions.push_back(p->index);
    }
    return out;
}

Decision<kafka::AlterDeletedTopicResponse> alter_deleted_topic(
    const State& state, const kafka::AlterDeletedTopicRequest& request) {
    auto records = alteration(state, request);
    if (!records) return {{}, {records.error().code, records.error().message}};
    return {request.validate_only ? Records{} : *std::move(records), {}};
}

Records erase_topics(const metadata::Image& image, std::span<const base::TopicId> ids) {
    Records records;
    for (const auto& id : std::set(ids.begin(), ids.end()))
        if (image.deleted_topic(id)) records.push_back(metadata::remove_topic_record(id));
    return records;
}

Records erase_expired_topics(const State& state, base::TimestampMs now) {
    if (state.image.deleted_topics().empty()) return {};
    const int64_t retention_ms = deleted_topic_retention_ms(state);
    size_t partitions = 0;
    bool any_expired = false;
    const auto is_expired = [&](const DeletedTopic& deleted) {
        return retention_ms == 0 || expiry_of(deleted, retention_ms) <= now;
    };
    for (const auto& [id, deleted] : state.image.deleted_topics()) {
        partitions += deleted->topic->partitions.size();
        any_expired = any_expired || is_expired(*deleted);
    }
    if (!any_expired && partitions <= max_deleted_partitions) return {};
    Records records;
    const auto by_age = metadata::deleted_topics_by_age(state.image);
    // If it is not enough to erase those with the prefix, the next call goes on.
    const std::string_view prefix = any_expired ? "" : majority_prefix(by_age, partitions);
    for (const DeletedTopic* deleted : by_age) {
        if (any_expired ? !is_expired(*deleted) : partitions <= max_deleted_partitions) break;
        if (!deleted->topic->name.starts_with(prefix)) continue;
        records.push_back(metadata::remove_topic_record(deleted->topic->id));
        partitions -= deleted->topic->partitions.size();
    }
    return records;
}

void record_lost_broker(const metadata::Image& image, base::BrokerId broker, Records& records) {
    for (const auto& [id, deleted] : image.deleted_topics()) {
        const bool is_witness =
            std::ranges::any_of(deleted->topic->partitions, [&, &of = *deleted](const auto& p) {
                return contains(remaining_witnesses(of, *p), broker);
            });
        if (!is_witness) continue;
        DeletedTopic next = *deleted;
        next.lost_brokers.push_back(broker);
        records.push_back(metadata::deleted_topic_record(next));
    }
}

}  // namespace controller
