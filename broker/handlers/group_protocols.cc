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

}  // namespace broker::handlers
