#pragma once
#include <atomic>
#include <memory>
#include <string>

#include "broker/access/jwks_endpoint.h"
#include "broker/access/refresh_schedule.h"
#include "common/base/status.h"
#include "common/config/listener_view.h"
#include "common/security/identity/jwt.h"
#include "common/security/identity/mechanism.h"

namespace io {
class Shards;
class Timer;
}  // namespace io

namespace broker {

/// OAUTHBEARER authentication: the issuer's keys, and the rules for a token's claims. The keys are
/// refreshed on dedicated threads, so an issuer that hangs delays nothing else.
class IssuerKeys {
  public:
    /// Blocks for the first fetch. kInvalidArgument: an option is wrong, or a file has no keys. A
    /// URL that fails is logged and retried, and no token is accepted until a fetch succeeds.
    static base::Result<std::unique_ptr<IssuerKeys>> open(const config::ListenerView&);
    ~IssuerKeys();

    /// The mechanism may be used on any thread. This object must outlive its log-ins.
    identity::MechanismFactory logins();

  private:
    IssuerKeys(JwksEndpoint, const config::ListenerView&);
    base::Result<identity::Token> verify(std::string_view token);
    base::Status fetch();
    void on_fetched(const base::Status&);
    void log_change(const base::Status&);
    void schedule_fetch();

    const JwksEndpoint endpoint_;
    const identity::TokenRules rules_;
    std::atomic<std::shared_ptr<const identity::KeySet>> keys_;
    std::atomic<bool> key_missing_ = false;  // an unknown key was seen since the last fetch began
    std::atomic<bool> stopping_ = false;
    std::unique_ptr<io::Shards> shards_;
    // On the shard:
    RefreshSchedule schedule_;
    std::unique_ptr<io::Timer> timer_;
    bool fetching_ = false;
    std::string logged_failure_;  // empty: the last fetch succeeded
};

}  // namespace broker
