#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "base/time.h"
#include "security/identity/mechanism.h"

namespace identity {

/// How clients log in at a listener.
struct LoginRules {
    /// By their names, as sasl.enabled.mechanisms has them.
    std::map<std::string, BeginMechanism, std::less<>> mechanisms;
    /// connections.max.reauth.ms, by mechanism; absent or 0: only the end of a proof ends a
    /// session.
    std::map<std::string, int64_t, std::less<>> max_session_ms;
};

/// Who a connection belongs to, from its first SaslHandshake on: the state that Kafka's SASL keeps,
/// with log-ins that are repeated before a session ends.
class Login {
  public:
    /// The rules outlive it.
    explicit Login(const LoginRules& rules) : rules_(rules) {}

    enum class Handshake : uint8_t {
        accepted,
        unknown_mechanism,  // the client is told which there are, and the connection ends
        illegal_state,      // in the middle of a log-in, or nobody asked for another one
    };
    Handshake begin(std::string_view mechanism, base::InstantMs now);

    struct Answer {
        std::string token;
        /// How long the session lasts from now on; 0: there is no end, or the log-in goes on.
        int64_t lifetime_ms = 0;
    };
    /// The answer to a token of the client. After an error the connection ends; its text may be
    /// shown to the client.
    base::Result<Answer> answer(std::string_view token, base::InstantMs now,
                                base::TimestampMs wall);
    /// See Mechanism::deferred(). Instead of answer(), accept() follows if the password is right.
    std::optional<PlainLogin> deferred(std::string_view token) const {
        return under_way() ? exchange_->deferred(token) : std::nullopt;
    }
    /// Ends the log-in that is under way, and begins a session. Errors as those of answer().
    base::Result<Answer> accept(const Proven&, base::InstantMs now, base::TimestampMs wall);

    /// A token is to come.
    bool under_way() const { return exchange_ != nullptr; }
    /// Whether other requests are served now: somebody has logged in, and is to do so again only
    /// later.
    bool serves(base::InstantMs now) const;
    /// Who has logged in; nothing: nobody yet.
    const std::optional<Proven>& who() const { return who_; }

  private:
    base::Status check_same(const Proven&) const;

    const LoginRules& rules_;
    std::string mechanism_;  // of `who_`
    std::optional<Proven> who_;
    std::optional<base::InstantMs> ends_;
    base::InstantMs since_ = 0;  // the last log-in
    std::string wanted_;         // the mechanism of the log-in that is under way
    std::unique_ptr<Mechanism> exchange_;
};

}  // namespace identity
