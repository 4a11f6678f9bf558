// The APIs of streams groups (KIP-1071).
#include "absl/strings/str_join.h"
#include "broker/handlers/assigned_groups.h"
#include "broker/handlers/auto_create_topics.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "common/base/utf8.h"
#include "common/kafka/messages/streams_group_describe.h"
#include "common/kafka/messages/streams_group_heartbeat.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "controller/decisions/names.h"

namespace broker::handlers {

namespace {

using StreamsResponse = kafka::StreamsGroupHeartbeatResponse;

consteval kafka::Right streams_right(rights::Operation operation, rights::ResourceType type) {
    return kafka::right(kafka::ApiKey::streams_group_heartbeat, operation, type);
}

std::optional<kafka::Error> streams_groups_error(const Call& call) {
    if (!call.services.settings.streams_protocol)
        return kafka::Error{kafka::ErrorCode::unsupported_version,
                            "The broker's group.coordinator.rebalance.protocols lacks streams. Add "
                            "it, or set group.protocol=classic."};
    if (metadata::streams_groups_served(*call.local.newest)) return std::nullopt;
    return kafka::Error{kafka::ErrorCode::unsupported_version,
                        "Streams groups need streams.version 1. Run `moldau cluster features "
                        "upgrade`, or set group.protocol=classic."};
}

std::optional<kafka::Error> topic_names_error(const Call& call,
                                              const kafka::StreamsTopology& topology) {
    constexpr auto to_see = streams_right(rights::Operation::describe, rights::ResourceType::topic);
    constexpr auto invalid = kafka::ErrorCode::streams_invalid_topology;
    for (const std::string_view topic : groups::streams::all_topics(topology)) {
        const std::string name(topic);
        if (const auto refused = controller::refused_name(name))
            return kafka::Error{invalid, *refused};
        if (metadata::topic_policy(name).listed_as_internal)
            return kafka::Error{invalid, "Use of Kafka internal topics " + name +
                                             " in a Kafka Streams topology is prohibited."};
        if (auto denied = authorization_error(call, to_see, name)) return denied;
    }
    return std::nullopt;
}

kafka::CreateTopicsRequest::CreatableTopic as_creatable(kafka::StreamsTopicInfo topic) {
    kafka::CreateTopicsRequest::CreatableTopic out{
        .name = std::move(topic.name),
        .num_partitions = topic.partitions,
        .replication_factor =
            topic.replication_factor == 0 ? int16_t{-1} : topic.replication_factor};
    for (auto& [key, value] : topic.topic_configs)
        out.configs.push_back({std::move(key), std::move(value)});
    return out;
}

/// Says in the status of the missing topics why they are still missing.
void explain_missing(StreamsResponse& response, const std::string& cause) {
    constexpr size_t max_bytes = 2000;
    if (!response.status) return;
    for (auto& status : *response.status)
        if (status.status_code == StreamsResponse::StatusCode::missing_internal_topics)
            status.status_detail += "; " + base::to_utf8(cause.substr(0, max_bytes)) + ".";
}

void create_missing_topics(const CallPtr& call, groups::streams::HeartbeatResult result,
                           Reply<StreamsResponse> reply) {
    constexpr auto to_create =
        streams_right(rights::Operation::create, rights::ResourceType::topic);
    CreatableTopics allowed;
    std::vector<std::string> denied;
    for (auto& topic : result.missing_topics) {
        if (authorize(*call, to_create, topic.name) != kafka::ErrorCode::none)
            denied.push_back(topic.name);
        else allowed.push_back(as_creatable(std::move(topic)));
    }
    if (!denied.empty())
        explain_missing(result.response,
                        "Unauthorized to CREATE on topics " + absl::StrJoin(denied, ", "));
    auto_create_topics_as(
        call, std::move(allowed),
        [response = std::move(result.response),
         reply = std::move(reply)](const std::map<std::string, kafka::Error>& failed) mutable {
            if (!failed.empty()) {
                const auto& [name, error] = *failed.begin();
                explain_missing(response, "Creation failed: " + name + " (" + error.message + ")");
            }
            reply(response);
        });
}

}  // namespace

void streams_group_heartbeat(CallPtr call, kafka::StreamsGroupHeartbeatRequest request,
                             Reply<StreamsResponse> reply) {
    constexpr auto to_read = streams_right(rights::Operation::read, rights::ResourceType::group);
    if (reply_if_denied(*call, to_read, request.group_id, reply)) return;
    if (reply_if_error(streams_groups_error(*call), reply)) return;
    if (request.topology && reply_if_error(topic_names_error(*call, *request.topology), reply))
        return;
    call->services.groups.streams_heartbeat(
        call->local.shard, std::move(request), client_of(*call),
        [call, reply = std::move(reply)](groups::streams::HeartbeatResult result) mutable {
            create_missing_topics(call, std::move(result), std::move(reply));
        });
}

void streams_group_describe(CallPtr call, kafka::StreamsGroupDescribeRequest request,
                            Reply<kafka::StreamsGroupDescribeResponse> reply) {
    const auto disabled = streams_groups_error(*call);
    describe_assigned_groups(std::move(call), std::move(request), std::move(reply), disabled,
                             &groups::Coordinators::streams_describe);
}

}  // namespace broker::handlers
