#include "common/kafka/messages/share_acknowledge.h"

#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/handlers/share_requests.h"
#include "services/share/leader/leaders.h"

namespace broker::handlers {

namespace {

using kafka::ShareAcknowledgeResponse;

constexpr auto kShareAcknowledgeRights = share_rights(kafka::ApiKey::share_acknowledge);

ShareAcknowledgeResponse share_acknowledge_response(const Call& call, const std::string& group,
                                                    const AcknowledgeResults& results) {
    ShareAcknowledgeResponse response;
    response.acquisition_lock_timeout_ms =
        call.services.share_leaders->settings(call.local.shard, group).record_lock_duration_ms;
    for (const auto& [id, error] : results) {
        auto& row = add_share_partition(response, call, id,
                                        error.code == kafka::ErrorCode::not_leader_or_follower);
        row.error_code = error.code;
        row.error_message = optional_message(error);
    }
    return response;
}

}  // namespace

void share_acknowledge(CallPtr call, kafka::ShareAcknowledgeRequest request,
                       Reply<ShareAcknowledgeResponse> reply) {
    auto key =
        share_session_key(*call, kShareAcknowledgeRights, request.group_id, request.member_id);
    if (!key.ok()) return reply(share_error_response<ShareAcknowledgeResponse>(key.error()));
    if (request.share_session_epoch == kafka::initial_session_epoch)
        return reply(share_error_response<ShareAcknowledgeResponse>(
            {kafka::ErrorCode::invalid_share_session_epoch,
             "Only ShareFetch can open a share session."}));
    share::SessionRequest update{*std::move(key), request.share_session_epoch};
    auto& leaders = *call->services.share_leaders;
    auto& home = call->local.shard;
    leaders.update_session(
        home, std::move(update),
        [&leaders, call = std::move(call), request = std::move(request),
         reply = std::move(reply)](const kafka::Outcome<share::SessionView>& session) mutable {
            if (!session.ok())
                return reply(share_error_response<ShareAcknowledgeResponse>(session.error()));
            acknowledge_share_records(call, kShareAcknowledgeRights, session->key,
                                      take_acknowledgements(request), request.is_renew_ack,
                                      [call, group = session->key.group, reply = std::move(reply)](
                                          const AcknowledgeResults& results) mutable {
                                          reply(share_acknowledge_response(*call, group, results));
                                      });
            if (request.share_session_epoch == kafka::final_session_epoch)
                leaders.release(*session);
        });
}

}  // namespace broker::handlers
