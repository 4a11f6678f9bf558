#include "cli/client/log_in.h"

#include "absl/strings/str_join.h"
#include "cli/client/secret.h"
#include "kafka/messages/sasl_authenticate.h"
#include "kafka/messages/sasl_handshake.h"
#include "security/identity/bearer.h"
#include "security/identity/plain.h"
#include "security/identity/scram.h"

namespace cli {
namespace {

/// One SASL exchange with one broker.
class SaslExchange {
  public:
    SaslExchange(Connection& connection, const Access& access, Deadline deadline)
        : connection_(connection), access_(access), deadline_(deadline) {}

    base::Status run() {
        RETURN_IF_ERROR(handshake());
        if (access_.mechanism == "PLAIN")
            return authenticate(
                       identity::to_message(identity::PlainLogin{access_.user, access_.secret}))
                .status();
        if (access_.mechanism == "OAUTHBEARER") return run_oauthbearer();
        return run_scram();
    }

  private:
    base::Status rejection(const std::string& reason) const {
        return base::precondition(connection_.peer().text() + " refuses the log-in" +
                                  (access_.user.empty() ? "" : " of '" + access_.user + "'") +
                                  " by " + access_.mechanism + ": " + reason);
    }

    base::Status handshake() {
        kafka::SaslHandshakeRequest request;
        request.mechanism = access_.mechanism;
        ASSIGN_OR_RETURN(const auto response,
                         connection_.call<kafka::SaslHandshakeResponse>(request, deadline_));
        if (response.error_code == kafka::ErrorCode::none) return base::ok();
        if (response.error_code == kafka::ErrorCode::unsupported_sasl_mechanism)
            return rejection("it takes " + absl::StrJoin(response.mechanisms, ", ") +
                             "\nSet sasl.mechanism to one of them.");
        return rejection(std::string(kafka::name(response.error_code)));
    }

    base::Result<std::string> authenticate(const std::string& token) {
        kafka::SaslAuthenticateRequest request;
        const base::View bytes = base::as_bytes(token);
        request.auth_bytes.assign(bytes.begin(), bytes.end());
        ASSIGN_OR_RETURN(const auto response,
                         connection_.call<kafka::SaslAuthenticateResponse>(request, deadline_));
        if (response.error_code != kafka::ErrorCode::none)
            return rejection(
                response.error_message.value_or(std::string(kafka::name(response.error_code))) +
                "\nCheck the user's name and password in the --command-config.");
        return std::string(base::as_text(response.auth_bytes));
    }

    base::Status run_scram() {
        identity::ScramClient client(*identity::scram_hash(access_.mechanism),
                                     {access_.user, access_.delegated}, access_.secret,
                                     random_secret());
        ASSIGN_OR_RETURN(const std::string first, authenticate(client.first()));
        ASSIGN_OR_RETURN(const std::string proof, client.prove(first));
        ASSIGN_OR_RETURN(const std::string final, authenticate(proof));
        const base::Status verified = client.check(final);
        return verified.ok() ? verified : rejection(base::message(verified));
    }

    base::Status run_oauthbearer() {
        identity::BearerLogin login;
        // A long-running command outlives its first token.
        login.token = read_token(access_.token_file).value_or(access_.secret);
        ASSIGN_OR_RETURN(const std::string response, authenticate(identity::to_message(login)));
        if (response.empty()) return base::ok();
        // The broker reports the reason after one more message (RFC 7628, 3.2.3).
        ASSIGN_OR_RETURN(const std::string details, authenticate("\x01"));
        return rejection(response + details);
    }

    Connection& connection_;
    const Access& access_;
    const Deadline deadline_;
};

}  // namespace

base::Status log_in(Connection& connection, const Access& access, Deadline deadline) {
    return SaslExchange(connection, access, deadline).run();
}

}  // namespace cli
