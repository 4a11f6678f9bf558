// The APIs of the consumer group protocol (KIP-848).
#include "broker/handlers/assigned_groups.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "common/kafka/messages/consumer_group_describe.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"
#include "common/metadata/features.h"

namespace broker::handlers {

namespace {

std::optional<kafka::Error> consumer_groups_error(const Call& call) {
    if (!call.services.settings.consumer_protocol)
        return kafka::Error{kafka::ErrorCode::unsupported_version,
                            "The broker's group.coordinator.rebalance.protocols lacks consumer. "
                            "Add it, or set group.protocol=classic."};
    if (metadata::consumer_groups_served(*call.local.newest)) return std::nullopt;
    return kafka::Error{
        kafka::ErrorCode::unsupported_version,
        "The consumer group protocol needs group.version 1. Run `moldau cluster features upgrade`, "
        "or set group.protocol=classic."};
}

}  // namespace

void consumer_group_heartbeat(CallPtr call, kafka::ConsumerGroupHeartbeatRequest request,
                              Reply<kafka::ConsumerGroupHeartbeatResponse> reply) {
    constexpr auto to_see = kafka::right(kafka::ApiKey::consumer_group_heartbeat,
                                         rights::Operation::describe, rights::ResourceType::topic);
    if (reply_if_heartbeat_denied(*call, request, reply)) return;
    if (reply_if_error(consumer_groups_error(*call), reply)) return;
    auto client = client_of(*call);
    client.may_describe = authorization_filter(*call, to_see);
    auto& coordinators = call->services.groups;
    coordinators.consumer_heartbeat(
        call->local.shard, std::move(request), std::move(client),
        [call, reply = std::move(reply)](const auto& response) mutable { reply(response); });
}

void consumer_group_describe(CallPtr call, kafka::ConsumerGroupDescribeRequest request,
                             Reply<kafka::ConsumerGroupDescribeResponse> reply) {
    const auto disabled = consumer_groups_error(*call);
    describe_assigned_groups(std::move(call), std::move(request), std::move(reply), disabled,
                             &groups::Coordinators::consumer_describe);
}

}  // namespace broker::handlers
