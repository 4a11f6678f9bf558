#pragma once
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/security/identity/jwt.h"

namespace identity {

/// The first message of OAUTHBEARER (RFC 7628).
struct BearerLogin {
    std::string authzid;  // empty: the principal that the token names
    std::string token;
    std::map<std::string, std::string> extensions;
};
base::Result<BearerLogin> parse_bearer(std::string_view message);
std::string to_message(const BearerLogin&);

/// The server side of one OAUTHBEARER exchange.
class BearerServer {
  public:
    /// Calls verify_jwt() with the listener's keys and rules.
    using Verify = std::function<base::Result<Token>(std::string_view token)>;

    explicit BearerServer(Verify verify) : verify_(std::move(verify)) {}

    /// Returns the response to the client's next message: empty if the token is accepted. A
    /// rejection is sent as an ordinary response, and the following message fails with the reason.
    base::Result<std::string> respond(std::string_view message);

    bool done() const { return state_ == State::done; }
    /// Requires done().
    const Token& token() const { return token_; }

  private:
    enum class State : uint8_t { first, refused, done, failed };

    Verify verify_;
    State state_ = State::first;
    Token token_;
    base::Status error_;
};

}  // namespace identity
