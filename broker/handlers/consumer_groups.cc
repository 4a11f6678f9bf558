// The APIs of the consumer group protocol (KIP-848).
#include <algorithm>

#include "broker/handlers/denials.h"
#include "broker/handlers/gather.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "groups/coordinators.h"
#include "kafka/messages/consumer_group_describe.h"
#include "kafka/messages/consumer_group_heartbeat.h"
#include "metadata/features.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;
using DescribedConsumerGroup = kafka::ConsumerGroupDescribeResponse::DescribedGroup;

constexpr const char* consumer_protocol_disabled =
    "The consumer group protocol needs group.version 1. Run `moldau cluster features upgrade`, "
    "or set group.protocol=classic.";

/// As in Kafka, a group that is assigned a denied topic is not described at all. A denied topic
/// that is only subscribed to is left out.
void hide_denied_topics(const Call& call, DescribedConsumerGroup& group) {
    constexpr auto to_see =
        kafka::right(ApiKey::consumer_group_describe, Operation::describe, ResourceType::topic);
    const auto has_denied = [&](const kafka::DescribedAssignment& assignment) {
        return std::ranges::any_of(assignment.topic_partitions, [&](const auto& topic) {
            return authorize(call, to_see, topic.topic_name) != ErrorCode::none;
        });
    };
    for (auto& member : group.members) {
        if (has_denied(member.assignment) || has_denied(member.target_assignment)) {
            group = {.error_code = ErrorCode::topic_authorization_failed,
                     .error_message = "The group has topics that the client may not describe.",
                     .group_id = group.group_id};
            return;
        }
        std::erase_if(member.subscribed_topic_names,
                      [&](const auto& name) { return !is_authorized(call, to_see, name); });
    }
}

void describe_own_consumer_groups(CallPtr call, kafka::ConsumerGroupDescribeRequest request,
                                  Reply<kafka::ConsumerGroupDescribeResponse> reply) {
    const bool with_operations = request.include_authorized_operations;
    auto& coordinators = call->services.groups;
    coordinators.consumer_describe(
        call->local.shard, std::move(request),
        [call, with_operations, reply = std::move(reply)](auto response) mutable {
            for (auto& group : response.groups) {
                hide_denied_topics(*call, group);
                if (with_operations && group.error_code == ErrorCode::none)
                    group.authorized_operations =
                        authorized_operations(*call, ResourceType::group, group.group_id);
            }
            reply(response);
        });
}

}  // namespace

void consumer_group_heartbeat(CallPtr call, kafka::ConsumerGroupHeartbeatRequest request,
                              Reply<kafka::ConsumerGroupHeartbeatResponse> reply) {
    constexpr auto api = ApiKey::consumer_group_heartbeat;
    constexpr auto to_read = kafka::right(api, Operation::read, ResourceType::group);
    constexpr auto to_see = kafka::right(api, Operation::describe, ResourceType::topic);
    if (reply_if_denied(*call, to_read, request.group_id, reply)) return;
    if (request.subscribed_topic_names)
        for (const auto& topic : *request.subscribed_topic_names)
            if (reply_if_denied(*call, to_see, topic, reply)) return;
    if (!metadata::consumer_groups_served(*call->local.newest))
        return reply({.error_code = ErrorCode::unsupported_version,
                      .error_message = consumer_protocol_disabled});
    auto client = client_of(*call);
    client.may_describe = authorization_filter(*call, to_see);
    auto& coordinators = call->services.groups;
    coordinators.consumer_heartbeat(
        call->local.shard, std::move(request), std::move(client),
        [call, reply = std::move(reply)](const auto& response) mutable { reply(response); });
}

void consumer_group_describe(CallPtr call, kafka::ConsumerGroupDescribeRequest request,
                             Reply<kafka::ConsumerGroupDescribeResponse> reply) {
    using Response = kafka::ConsumerGroupDescribeResponse;
    constexpr auto to_see =
        kafka::right(ApiKey::consumer_group_describe, Operation::describe, ResourceType::group);
    static constexpr auto group_id = &DescribedConsumerGroup::group_id;
    auto denied = remove_denied(*call, to_see, request.group_ids, group_id);
    reply = with_denied_rows(std::move(denied), &Response::groups, std::move(reply));
    if (!metadata::consumer_groups_served(*call->local.newest)) {
        Response response;
        for (auto& id : request.group_ids)
            response.groups.push_back({.error_code = ErrorCode::unsupported_version,
                                       .error_message = consumer_protocol_disabled,
                                       .group_id = std::move(id)});
        return reply(response);
    }
    ask_all(std::move(call), std::move(request), std::move(reply), describe_own_consumer_groups,
            [](Response& all, const Response& part) {
                add_coordinated(all.groups, part.groups, group_id);
            });
}

}  // namespace broker::handlers
