#include "common/kafka_client/login.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "common/base/utf8.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "common/kafka_client/secret.h"
#include "common/kafka_client/token_source.h"
#include "common/security/identity/bearer.h"
#include "common/security/identity/plain.h"

namespace kafka_client {
namespace {

constexpr std::chrono::milliseconds token_poll_interval{10};

/// Keeps a broker's text from breaking or flooding a log line.
std::string single_line(std::string_view text) {
    constexpr size_t max_bytes = 1000;
    std::string line(base::utf8_prefix(text, max_bytes));
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    return line;
}

}  // namespace

Login::Login(io::Shard& shard, Endpoint peer, const Settings& settings, Send send, Done done)
    : shard_(shard),
      peer_(std::move(peer)),
      settings_(settings),
      access_(settings.access),
      send_(std::move(send)),
      done_(std::move(done)) {}

void Login::start() {
    if (!access_.tokens) {
        // A long-running command outlives its first token.
        token_ = access_.token_file.empty()
                     ? access_.secret
                     : read_token(access_.token_file).value_or(access_.secret);
        return handshake();
    }
    const auto token = access_.tokens->poll(shard_.now());
    if (!token) {
        token_timer_ = shard_.after(token_poll_interval, [this] { start(); });
        return;
    }
    if (!token->ok()) return finish(token->status());
    token_ = **token;
    handshake();
}

void Login::handshake() {
    using Response = kafka::SaslHandshakeResponse;
    const auto on_response = [this](const base::Result<Reply<Response>>& reply) {
        const Response& response = reply->response;
        if (response.error_code == kafka::ErrorCode::none) return run_mechanism();
        if (response.error_code == kafka::ErrorCode::illegal_sasl_state)
            return reject(
                "that listener takes no log-in\nUse the port of a SASL listener, or a "
                "security.protocol without SASL.");
        if (response.error_code != kafka::ErrorCode::unsupported_sasl_mechanism)
            return reject(std::string(kafka::name(response.error_code)));
        reject("it takes " + single_line(absl::StrJoin(response.mechanisms, ", ")) +
               "\nSet sasl.mechanism to one of them.");
    };
    // After version 0 the mechanism's messages would be sent without a request header.
    send_(make_call<Response>(kafka::SaslHandshakeRequest{.mechanism = access_.mechanism},
                              on_response, {.versions = {.from = 1}}));
}

void Login::run_mechanism() {
    if (access_.kerberos) return run_gssapi("");
    if (access_.mechanism == "OAUTHBEARER") return run_oauthbearer();
    if (access_.mechanism != "PLAIN") return run_scram();
    authenticate(identity::to_message(identity::PlainLogin{access_.user, access_.secret}),
                 [this](const std::string&) { finish(base::ok()); });
}

void Login::run_scram() {
    scram_.emplace(*identity::scram_hash(access_.mechanism),
                   identity::ScramName{access_.user, access_.delegated}, access_.secret,
                   random_secret());
    authenticate(scram_->first(), [this](const std::string& server_first) {
        const auto proof = scram_->prove(server_first);
        if (!proof.ok()) return reject(single_line(base::message(proof.status())));
        authenticate(*proof, [this](const std::string& server_final) {
            const base::Status verified = scram_->check(server_final);
            if (verified.ok()) finish(verified);
            else reject(single_line(base::message(verified)));
        });
    });
}

void Login::run_oauthbearer() {
    const identity::BearerLogin login{.token = token_, .extensions = access_.extensions};
    authenticate(identity::to_message(login), [this](const std::string& error) {
        if (error.empty()) return finish(base::ok());
        // The broker reports the reason after one more message (RFC 7628, 3.2.3).
        authenticate("\x01", [this, error](const std::string& details) {
            reject(single_line(error + details));
        });
    });
}

void Login::run_gssapi(const std::string& challenge) {
    if (!kerberos_) kerberos_.emplace(access_.kerberos, peer_.host);
    kerberos_message_ = kerberos_->respond(challenge);
    // Before the connection times out, which would blame the broker for a silent KDC.
    auto timeout = io::kerberos::ClientExchange::max_wait;
    if (settings_.connect_timeout.count() > 0)
        timeout = std::min(timeout, settings_.connect_timeout * 3 / 4);
    await_kerberos_message(shard_.now() + timeout.count());
}

void Login::await_kerberos_message(base::InstantMs deadline) {
    if (kerberos_message_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        if (shard_.now() >= deadline) return finish(kerberos_->timeout_error());
        token_timer_ = shard_.after(token_poll_interval,
                                    [this, deadline] { await_kerberos_message(deadline); });
        return;
    }
    const auto message = kerberos_message_.get();
    if (!message.ok()) return finish(message.status());
    authenticate(message->token, [this, is_last = message->is_last](const std::string& challenge) {
        if (is_last) finish(base::ok());
        else run_gssapi(challenge);
    });
}

void Login::authenticate(const std::string& message, Step next) {
    using Response = kafka::SaslAuthenticateResponse;
    const base::View bytes = base::as_bytes(message);
    kafka::SaslAuthenticateRequest request{.auth_bytes = {bytes.begin(), bytes.end()}};
    auto on_response =
        [this, next = std::move(next)](const base::Result<Reply<Response>>& reply) mutable {
            const Response& response = reply->response;
            if (response.error_code != kafka::ErrorCode::none)
                return reject(single_line(response.error_message.value_or(
                                  std::string(kafka::name(response.error_code)))) +
                              "\n" + settings_.remedies.credentials);
            lifetime_ = std::chrono::milliseconds(response.session_lifetime_ms);
            next(std::string(base::as_text(response.auth_bytes)));
        };
    send_(make_call<Response>(std::move(request), std::move(on_response)));
}

void Login::reject(const std::string& reason) {
    if (access_.tokens) access_.tokens->renew_soon();
    if (kerberos_) kerberos_->on_rejected();
    finish(absl::UnauthenticatedError(peer_.text() + " refuses the log-in" +
                                      (access_.user.empty() ? "" : " of '" + access_.user + "'") +
                                      " by " + access_.mechanism + ": " + reason));
}

void Login::finish(const base::Status& status) {
    if (status.ok()) done_(lifetime_);
    else done_(status);
}

}  // namespace kafka_client
