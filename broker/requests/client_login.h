#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "base/function.h"
#include "broker/access/passwords.h"
#include "broker/access/principal.h"
#include "broker/shard/local.h"
#include "io/shard.h"
#include "kafka/api.h"
#include "kafka/errors.h"
#include "security/identity/login.h"

namespace broker {

/// The log-in by SASL of one connection's client, and later ones that go on with its session. On
/// the connection's shard.
class ClientLogin : public std::enable_shared_from_this<ClientLogin> {
  public:
    /// The rules and the passwords outlive it.
    ClientLogin(Local&, const identity::LoginRules&, Passwords&, std::string listener,
                std::string address);

    /// Whether the connection goes on with such a request. Before a log-in that is one for the
    /// versions, once, and those of SASL; after the session's end only those of SASL.
    bool admits(kafka::ApiKey);
    /// SaslHandshake. `headless`: of version 0, after which tokens come without a header.
    kafka::ErrorCode begin(const std::string& mechanism, bool headless);
    using Outcome = kafka::Outcome<identity::Login::Response>;
    /// A token of the client. `done` runs now, or once its password is checked. After a failure the
    /// connection ends; after network_exception without a response, so that the client retries.
    void take(std::string_view token, base::Function<void(Outcome)> done);
    /// Whether a password is being checked: no other request may begin.
    bool checking() const { return checked_ != nullptr; }

    /// Runs `answer`: at once, or after a failure later, so that attempts cost the client time and
    /// the broker none.
    void pace(base::Function<void()> answer);
    /// The connection is closed: what waits does not run any more.
    void stop() {
        timer_.reset();
        checked_ = nullptr;
    }

    const identity::LoginRules& rules() const { return rules_; }
    /// Whether the next frame is a token and nothing else.
    bool headless() const { return headless_ && login_.in_progress(); }
    bool failed() const { return failed_; }
    /// Null: nobody has logged in yet.
    const std::shared_ptr<const Who>& who() const { return who_; }
    /// Whether the user that has logged in was deleted since, or the token that it did so with.
    bool user_is_gone() const;

  private:
    void check_password(identity::PlainLogin);
    Outcome password_checked(const std::string& user, Passwords::Verdict);
    Outcome conclude(base::Result<identity::Login::Response>);
    void fail(const base::Status& why);
    void note_claimed_user(std::string_view token);

    Local& local_;
    const identity::LoginRules& rules_;
    Passwords& passwords_;
    const std::string listener_;
    const std::string address_;
    identity::Login login_;
    std::string mechanism_;
    std::string claimed_;  // the principal that the client names, if that is a user of the cluster
    std::shared_ptr<const Who> who_;
    bool asked_versions_ = false;
    bool headless_ = false;
    bool failed_ = false;
    std::unique_ptr<io::Timer> timer_;
    base::Function<void(Outcome)> checked_;
};

}  // namespace broker
