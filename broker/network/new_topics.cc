#include "broker/network/new_topics.h"

#include <algorithm>

#include "broker/handlers/config_resources.h"
#include "broker/handlers/controlled.h"
#include "broker/requests/cluster_view.h"
#include "broker/requests/resolve.h"
#include "broker/requests/rights.h"
#include "common/kafka/messages/add_partitions_to_txn.h"
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/describe_topic_partitions.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/list_partition_reassignments.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/messages/offset_for_leader_epoch.h"

namespace broker {

namespace {

using kafka::ApiKey;
using rights::Operation;

/// Whether another broker may have newer metadata.
bool may_be_behind(const Call& call) {
    return differs(call, config::Difference::wait_for_new_topic) &&
           call.local.image->brokers().size() > 1 && in_session(call);
}

/// False for a denied topic, since the delay would reveal whether the topic exists.
bool is_unknown_topic(const Call& call, const kafka::Right& right, std::string_view topic) {
    return !call.local.image->topic(topic) && is_authorized(call, right, topic);
}

template <ApiKey api, Operation operation, class Topics>
bool any_unknown(const Call& call, const Topics& topics) {
    constexpr auto right = kafka::right(api, operation, rights::ResourceType::topic);
    return std::ranges::any_of(topics, [&](const auto& requested) {
        return is_unknown_topic(call, right, name_of(requested));
    });
}

void query_controller_position(const CallPtr& call) {
    kafka::ListPartitionReassignmentsRequest empty;  // only the response's log position matters
    empty.timeout_ms = 500;
    empty.topics.emplace();
    const auto on_response = [call](const auto&) {
        if (call->local.newest_metadata.complete()) query_controller_position(call);
    };
    handlers::ask_controller(call, std::move(empty), on_response, std::nullopt,
                             /*for_client=*/false);
}

}  // namespace

#define NAMES_TOPICS(name, key, operation)                                        \
    bool names_unknown_topic(const Call& call, const kafka::name##Request& in) {  \
        return any_unknown<ApiKey::key, Operation::operation>(call, in.topics) && \
               may_be_behind(call);                                               \
    }
NAMES_TOPICS(DeleteRecords, delete_records, remove)
NAMES_TOPICS(DescribeProducers, describe_producers, read)
NAMES_TOPICS(DescribeTopicPartitions, describe_topic_partitions, describe)
NAMES_TOPICS(ListOffsets, list_offsets, describe)
NAMES_TOPICS(OffsetForLeaderEpoch, offset_for_leader_epoch, describe)
#undef NAMES_TOPICS

bool names_unknown_topic(const Call& call, const kafka::AddPartitionsToTxnRequest& in) {
    return any_unknown<ApiKey::add_partitions_to_txn, Operation::write>(call,
                                                                        in.v3_and_below_topics) &&
           may_be_behind(call);
}

bool names_unknown_topic(const Call& call, const kafka::DescribeConfigsRequest& in) {
    constexpr auto to_describe = kafka::right(ApiKey::describe_configs, Operation::describe_configs,
                                              rights::ResourceType::topic);
    return std::ranges::any_of(in.resources,
                               [&](const auto& requested) {
                                   return requested.resource_type == handlers::resource::topic &&
                                          is_unknown_topic(call, to_describe,
                                                           requested.resource_name);
                               }) &&
           may_be_behind(call);
}

bool names_unknown_topic(const Call& call, const kafka::MetadataRequest& in) {
    if (!in.topics) return false;
    // Auto-creation finds out by itself whether the topic exists.
    const bool creates = call.services.settings.auto_create_topics &&
                         (call.version < 4 || in.allow_auto_topic_creation);
    constexpr auto to_describe =
        kafka::right(ApiKey::metadata, Operation::describe, rights::ResourceType::topic);
    return std::ranges::any_of(*in.topics,
                               [&](const auto& requested) {
                                   return requested.name && requested.topic_id.is_zero()
                                              ? !creates && is_unknown_topic(call, to_describe,
                                                                             *requested.name)
                                              : !call.local.image->topic(requested.topic_id);
                               }) &&
           may_be_behind(call);
}

void catch_up(const CallPtr& call, base::Function<void()> then) {
    if (call->local.newest_metadata.join(std::move(then))) query_controller_position(call);
}

}  // namespace broker
