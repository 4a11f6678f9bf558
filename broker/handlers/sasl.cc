// SaslHandshake and SaslAuthenticate. Both fail on listeners without SASL.
#include "broker/handlers/handlers.h"
#include "broker/requests/client_login.h"
#include "kafka/messages/sasl_authenticate.h"
#include "kafka/messages/sasl_handshake.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;

template <class Response>
void answer(const CallPtr& call, Response response, Reply<Response> reply) {
    call->login->delay_on_failure(
        [response = std::move(response), reply = std::move(reply)]() mutable { reply(response); });
}

kafka::SaslAuthenticateResponse authenticate_response(const ClientLogin::Outcome& taken) {
    kafka::SaslAuthenticateResponse response;
    if (taken) {
        const auto token = base::as_bytes(taken->token);
        response.auth_bytes.assign(token.begin(), token.end());
        response.session_lifetime_ms = taken->lifetime_ms;
    } else {
        response.error_code = taken.error().code;
        response.error_message = taken.error().message;
    }
    return response;
}

}  // namespace

void sasl_handshake(CallPtr call, kafka::SaslHandshakeRequest request,
                    Reply<kafka::SaslHandshakeResponse> reply) {
    kafka::SaslHandshakeResponse response;
    if (!call->login) {
        response.error_code = ErrorCode::illegal_sasl_state;
        return reply(response);
    }
    response.error_code = call->login->handshake(request.mechanism, call->version == 0);
    for (const auto& [mechanism, begin] : call->login->rules().mechanisms)
        response.mechanisms.push_back(mechanism);
    answer(call, std::move(response), std::move(reply));
}

void sasl_authenticate(CallPtr call, kafka::SaslAuthenticateRequest request,
                       Reply<kafka::SaslAuthenticateResponse> reply) {
    if (!call->login) {
        kafka::SaslAuthenticateResponse response;
        response.error_code = ErrorCode::illegal_sasl_state;
        response.error_message = "This listener has no SASL";
        return reply(response);
    }
    call->login->authenticate(
        base::as_text(request.auth_bytes),
        [call, reply = std::move(reply)](const ClientLogin::Outcome& taken) mutable {
            if (!taken && taken.error().code == ErrorCode::network_exception)
                return reply.close(taken.error().message);
            answer(call, authenticate_response(taken), std::move(reply));
        });
}

}  // namespace broker::handlers
