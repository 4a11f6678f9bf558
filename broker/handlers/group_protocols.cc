// Group protocols that are not supported yet (KIP-848, KIP-932). Their APIs are advertised and then
// rejected, because librdkafka would otherwise wait forever for a broker that has them, without
// notifying the application. Java consumers name the setting to change in either case.
#include "broker/handlers/denials.h"
#include "broker/handlers/handlers.h"
#include "kafka/messages/all.h"
#include "kafka/messages/consumer_group_heartbeat.h"

namespace broker::handlers {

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

}  // namespace broker::handlers
