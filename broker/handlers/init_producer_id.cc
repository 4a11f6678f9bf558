#include "common/kafka/messages/init_producer_id.h"

#include "broker/handlers/fencing.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/producer_ids.h"
#include "broker/requests/rights.h"
#include "common/metadata/features.h"
#include "services/transactions/coordinators.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;
using rights::Operation;
using rights::ResourceType;

kafka::InitProducerIdResponse given(ErrorCode error, transactions::Producer producer = {}) {
    kafka::InitProducerIdResponse out;
    out.error_code = error;
    out.producer_id = producer.id;
    out.producer_epoch = producer.epoch;
    return out;
}

/// Who ends a transaction for its client asks as a new producer would, there is no other way. So it
/// is told by its name: `moldau transaction abort`, and what Java's admin clients are called.
bool is_operator(const std::string& client_id) {
    return client_id == "moldau-cli" || client_id.starts_with("adminclient-");
}

void init_transactional(const CallPtr& call, kafka::InitProducerIdRequest request,
                        Reply<kafka::InitProducerIdResponse> reply) {
    constexpr kafka::Version with_fencing = 4;
    if (!metadata::transactions_served(*call->local.newest))
        return reply(given(ErrorCode::unsupported_version));
    transactions::InitProducerId init{.transactional_id = *std::move(request.transactional_id),
                                      .timeout_ms = request.transaction_timeout_ms,
                                      .expected = {request.producer_id, request.producer_epoch},
                                      .by_operator = is_operator(call->client_id)};
    auto& coordinators = call->services.transactions;
    coordinators.initialize(
        call->local.shard, std::move(init),
        [call, reply = std::move(reply)](const transactions::Response& answer) mutable {
            reply(given(fencing_error_for(answer.error, call->version, with_fencing),
                        answer.producer));
        });
}

}  // namespace

void init_producer_id(CallPtr call, kafka::InitProducerIdRequest request,
                      Reply<kafka::InitProducerIdResponse> reply) {
    constexpr auto to_write_as_id = kafka::right(kafka::ApiKey::init_producer_id, Operation::write,
                                                 ResourceType::transactional_id);
    constexpr auto to_write_anywhere =
        kafka::right(kafka::ApiKey::init_producer_id, Operation::write, ResourceType::topic);
    if (request.transactional_id) {
        const auto refused = authorize(*call, to_write_as_id, *request.transactional_id);
        if (refused != ErrorCode::none) return reply(given(refused));
        if (request.transactional_id->empty()) return reply(given(ErrorCode::invalid_request));
        return init_transactional(call, std::move(request), std::move(reply));
    }
    const auto refused = authorize(*call, to_write_anywhere, {});
    if (refused != ErrorCode::none) return reply(given(refused));
    // Whoever goes on with an id is given a new one all the same, but has to name both.
    if ((request.producer_id < 0) != (request.producer_epoch < 0))
        return reply(given(ErrorCode::invalid_request));
    call->services.producer_ids.next(
        call->local.shard,
        [call, reply = std::move(reply)](kafka::Outcome<base::ProducerId> id) mutable {
            reply(id ? given(ErrorCode::none, {id->value, 0}) : given(id.error().code));
        });
}

}  // namespace broker::handlers
