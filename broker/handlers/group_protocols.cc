// Group protocols that are not supported yet (KIP-848, KIP-932). Their APIs are advertised and then
// rejected, because librdkafka would otherwise wait forever for a broker that has them, without
// notifying the application. Java consumers name the setting to change in either case.
#include "broker/handlers/denials.h"
#include "broker/handlers/handlers.h"
#include "kafka/messages/all.h"
#include "kafka/messages/consumer_group_heartbeat.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using rights::Operation;
using rights::ResourceType;

struct HeartbeatRights {
    kafka::Right to_read;      // the group
    kafka::Right to_describe;  // topics
};

/// Authorization errors take precedence over UNSUPPORTED_VERSION.
template <class Request, class Response>
void reject_heartbeat(const Call& call, const Request& request, const HeartbeatRights& rights,
                      Reply<Response> reply, const char* why) {
    if (reply_if_denied(call, rights.to_read, request.group_id, reply)) return;
    if (request.subscribed_topic_names)
        for (const auto& topic : *request.subscribed_topic_names)
            if (reply_if_denied(call, rights.to_describe, topic, reply)) return;
    Response response;
    response.error_code = kafka::ErrorCode::unsupported_version;
    response.error_message = why;
    reply(response);
}

}  // namespace

void share_group_heartbeat(CallPtr call, kafka::ShareGroupHeartbeatRequest request,
                           Reply<kafka::ShareGroupHeartbeatResponse> reply) {
    constexpr auto api = ApiKey::share_group_heartbeat;
    constexpr HeartbeatRights rights{kafka::right(api, Operation::read, ResourceType::group),
                                     kafka::right(api, Operation::describe, ResourceType::topic)};
    reject_heartbeat(*call, request, rights, std::move(reply),
                     "Share groups are not supported yet");
}

void share_group_describe(CallPtr, kafka::ShareGroupDescribeRequest,
                          Reply<kafka::ShareGroupDescribeResponse> reply) {
    reply(kafka::ShareGroupDescribeResponse{});
}

// ----

void share_fetch(CallPtr, kafka::ShareFetchRequest, Reply<kafka::ShareFetchResponse> reply) {
    reply(kafka::ShareFetchResponse{});
}

// ----

void share_acknowledge(CallPtr, kafka::ShareAcknowledgeRequest,
                       Reply<kafka::ShareAcknowledgeResponse> reply) {
    reply(kafka::ShareAcknowledgeResponse{});
}

// ----

void initialize_share_group_state(CallPtr, kafka::InitializeShareGroupStateRequest,
                                  Reply<kafka::InitializeShareGroupStateResponse> reply) {
    reply(kafka::InitializeShareGroupStateResponse{});
}

// ----

void read_share_group_state(CallPtr, kafka::ReadShareGroupStateRequest,
                            Reply<kafka::ReadShareGroupStateResponse> reply) {
    reply(kafka::ReadShareGroupStateResponse{});
}

// ----

void write_share_group_state(CallPtr, kafka::WriteShareGroupStateRequest,
                             Reply<kafka::WriteShareGroupStateResponse> reply) {
    reply(kafka::WriteShareGroupStateResponse{});
}

// ----

void delete_share_group_state(CallPtr, kafka::DeleteShareGroupStateRequest,
                              Reply<kafka::DeleteShareGroupStateResponse> reply) {
    reply(kafka::DeleteShareGroupStateResponse{});
}

// ----

void read_share_group_state_summary(CallPtr, kafka::ReadShareGroupStateSummaryRequest,
                                    Reply<kafka::ReadShareGroupStateSummaryResponse> reply) {
    reply(kafka::ReadShareGroupStateSummaryResponse{});
}

// ----

void describe_share_group_offsets(CallPtr, kafka::DescribeShareGroupOffsetsRequest,
                                  Reply<kafka::DescribeShareGroupOffsetsResponse> reply) {
    reply(kafka::DescribeShareGroupOffsetsResponse{});
}

// ----

void alter_share_group_offsets(CallPtr, kafka::AlterShareGroupOffsetsRequest,
                               Reply<kafka::AlterShareGroupOffsetsResponse> reply) {
    reply(kafka::AlterShareGroupOffsetsResponse{});
}

// ----

void delete_share_group_offsets(CallPtr, kafka::DeleteShareGroupOffsetsRequest,
                                Reply<kafka::DeleteShareGroupOffsetsResponse> reply) {
    reply(kafka::DeleteShareGroupOffsetsResponse{});
}

// ----

}  // namespace broker::handlers
