// SaslHandshake and SaslAuthenticate. Both fail on listeners without SASL.
#include "broker/handlers/handlers.h"
#include "broker/requests/client_login.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"

namespace broker::handlers {

namespace {

using kafka::ErrorCode;

template <class Response>
void reply_to_login(const CallPtr& call, Response response, Reply<Response> reply) {
    call->login->delay_on_failure(
        [response = std::move(response), reply = std::move(reply)]() mutable { reply(response); });
}

kafka::SaslAuthenticateResponse authenticate_response(const ClientLogin::Outcome& outcome) {
    kafka::SaslAuthenticateResponse response;
    if (outcome) {
        const auto token = base::as_bytes(outcome->token);
        response.auth_bytes.assign(token.begin(), token.end());
        response.session_lifetime_ms = outcome->lifetime_ms;
    } else {
        response.error_code = outcome.error().code;
        response.error_message = outcome.error().message;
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
    reply_to_login(call, std::move(response), std::move(reply));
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
        [call, reply = std::move(reply)](const ClientLogin::Outcome& outcome) mutable {
            if (!outcome && outcome.error().code == ErrorCode::network_exception)
                return reply.close(outcome.error().message);
            reply_to_login(call, authenticate_response(outcome), std::move(reply));
        });
}

}  // namespace broker::handlers
