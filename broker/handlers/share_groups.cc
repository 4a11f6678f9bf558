// The APIs for the members of share groups (KIP-932).
#include "broker/handlers/assigned_groups.h"
#include "broker/handlers/group_client.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/share_feature.h"
#include "broker/handlers/share_state_calls.h"
#include "common/kafka/messages/share_group_describe.h"
#include "common/kafka/messages/share_group_heartbeat.h"

namespace broker::handlers {

void share_group_heartbeat(CallPtr call, kafka::ShareGroupHeartbeatRequest request,
                           Reply<kafka::ShareGroupHeartbeatResponse> reply) {
    if (reply_if_heartbeat_denied(*call, request, reply)) return;
    if (reply_if_error(share_groups_error(*call), reply)) return;
    call->services.groups.share_heartbeat(
        call->local.shard, std::move(request), client_of(*call),
        [call, reply = std::move(reply)](groups::share::HeartbeatResult result) mutable {
            reply(result.response);
            // The group calls again if it fails.
            run_state_call(call, std::move(result.call), [](const auto&) {});
        });
}

void share_group_describe(CallPtr call, kafka::ShareGroupDescribeRequest request,
                          Reply<kafka::ShareGroupDescribeResponse> reply) {
    const auto disabled = share_groups_error(*call);
    describe_assigned_groups(std::move(call), std::move(request), std::move(reply), disabled,
                             &groups::Coordinators::share_describe);
}

}  // namespace broker::handlers
