// The steps that the handlers of consumer groups, share groups and streams groups have in common.
#pragma once
#include <algorithm>
#include <optional>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/gather.h"
#include "common/kafka/messages/group_common.h"
#include "common/kafka/messages/streams_group_describe.h"
#include "services/groups/coordinators.h"

namespace broker::handlers {

template <class Request, class Response>
bool reply_if_heartbeat_denied(const Call& call, const Request& request, Reply<Response>& reply) {
    using rights::Operation;
    using rights::ResourceType;
    constexpr kafka::ApiKey api = Request::api.key;
    constexpr auto to_read = kafka::right(api, Operation::read, ResourceType::group);
    constexpr auto to_see = kafka::right(api, Operation::describe, ResourceType::topic);
    if (reply_if_denied(call, to_read, request.group_id, reply)) return true;
    if (request.subscribed_topic_names)
        for (const auto& topic : *request.subscribed_topic_names)
            if (reply_if_denied(call, to_see, topic, reply)) return true;
    return false;
}

template <class DescribedGroup>
void hide_group(DescribedGroup& group) {
    group = {.error_code = kafka::ErrorCode::topic_authorization_failed,
             .error_message = "The group has topics that the client may not describe.",
             .group_id = group.group_id};
}

inline void hide_denied_topics(const Call& call, const kafka::Right& to_see,
                               kafka::StreamsGroupDescribeResponse::DescribedGroup& group) {
    if (!group.topology || !group.topology->subtopologies) return;
    for (const auto& subtopology : *group.topology->subtopologies)
        for (const std::string_view name : kafka::topics_of(subtopology))
            if (authorize(call, to_see, name) != kafka::ErrorCode::none) return hide_group(group);
}

/// As in Kafka, a group that is assigned a denied topic is not described at all. A denied topic
/// that is only subscribed to is left out.
template <class DescribedGroup>
void hide_denied_topics(const Call& call, const kafka::Right& to_see, DescribedGroup& group) {
    const auto has_denied = [&](const kafka::DescribedAssignment& assignment) {
        return std::ranges::any_of(assignment.topic_partitions, [&](const auto& topic) {
            return authorize(call, to_see, topic.topic_name) != kafka::ErrorCode::none;
        });
    };
    for (auto& member : group.members) {
        bool denied = has_denied(member.assignment);
        if constexpr (requires { member.target_assignment; })
            denied = denied || has_denied(member.target_assignment);
        if (denied) return hide_group(group);
        std::erase_if(member.subscribed_topic_names,
                      [&](const auto& name) { return !is_authorized(call, to_see, name); });
    }
}

/// `disabled`: the error if this kind of group is turned off. `describe`: the method of
/// groups::Coordinators for the request.
template <class Request, class Response, class Describe>
void describe_assigned_groups(CallPtr call, Request request, Reply<Response> reply,
                              const std::optional<kafka::Error>& disabled, Describe describe) {
    using rights::Operation;
    using rights::ResourceType;
    constexpr kafka::ApiKey api = Request::api.key;
    static constexpr auto group_right = kafka::right(api, Operation::describe, ResourceType::group);
    static constexpr auto topic_right = kafka::right(api, Operation::describe, ResourceType::topic);
    static constexpr auto group_id = &Response::DescribedGroup::group_id;
    auto denied = remove_denied(*call, group_right, request.group_ids, group_id);
    reply = with_denied_rows(std::move(denied), &Response::groups, std::move(reply));
    if (disabled) {
        Response response;
        for (auto& id : request.group_ids)
            response.groups.push_back({.error_code = disabled->code,
                                       .error_message = disabled->message,
                                       .group_id = std::move(id)});
        return reply(response);
    }
    const auto here = [describe](const CallPtr& call, Request request, Reply<Response> reply) {
        auto done = [call, with_operations = request.include_authorized_operations,
                     reply = std::move(reply)](Response response) mutable {
            for (auto& group : response.groups) {
                hide_denied_topics(*call, topic_right, group);
                if (with_operations && group.error_code == kafka::ErrorCode::none)
                    group.authorized_operations =
                        authorized_operations(*call, ResourceType::group, group.group_id);
            }
            reply(response);
        };
        (call->services.groups.*describe)(call->local.shard, std::move(request), std::move(done));
    };
    ask_all(std::move(call), std::move(request), std::move(reply), here,
            [](Response& all, const Response& part) {
                add_coordinated(all.groups, part.groups, group_id);
            });
}

}  // namespace broker::handlers
