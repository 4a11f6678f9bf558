#include "common/kafka/messages/end_txn.h"

#include "broker/handlers/denials.h"
#include "broker/handlers/fencing.h"
#include "broker/handlers/handlers.h"
#include "services/transactions/coordinators.h"

namespace broker::handlers {

void end_txn(CallPtr call, kafka::EndTxnRequest request, Reply<kafka::EndTxnResponse> reply) {
    constexpr auto to_write = kafka::right(kafka::ApiKey::end_txn, rights::Operation::write,
                                           rights::ResourceType::transactional_id);
    if (reply_if_denied(*call, to_write, request.transactional_id, reply)) return;
    constexpr kafka::Version fencing_version = 2, epoch_bump_version = 5;
    transactions::EndTransaction end{
        .transactional_id = std::move(request.transactional_id),
        .producer = {request.producer_id, request.producer_epoch},
        .commit = request.committed,
        .client_version = call->version >= epoch_bump_version ? int16_t{2} : int16_t{0}};
    auto& coordinators = call->services.transactions;
    coordinators.end(
        call->local.shard, std::move(end),
        [call, reply = std::move(reply)](const transactions::Response& result) mutable {
            kafka::EndTxnResponse response;
            response.error_code = fencing_error_for(result.error, call->version, fencing_version);
            response.producer_id = result.producer.id;
            response.producer_epoch = result.producer.epoch;
            reply(response);
        });
}

}  // namespace broker::handlers
