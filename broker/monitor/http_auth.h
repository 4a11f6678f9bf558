#pragma once
#include <memory>
#include <optional>
#include <string>

#include "base/expected.h"
#include "base/function.h"
#include "broker/access/access.h"
#include "broker/access/passwords.h"
#include "broker/audit/trail.h"
#include "broker/shard/log_limiter.h"
#include "io/http/server.h"
#include "security/rights/authorizer.h"

namespace broker::monitor {

/// Who may read what over HTTP. Without an authorizer everybody may read everything; with one, the
/// probes, and the metrics unless http.metrics.open says otherwise. All else is for those who may
/// describe the cluster, and show a certificate, or log in by a password (Basic). On the monitor's
/// shard.
class Visitors {
  public:
    Visitors(const Settings&, const Access&, io::Shards& own);

    /// By its users and ACLs from now on.
    void take(const metadata::ImagePtr&);

    /// Who it is, by a certificate or a log-in; without an authorizer nobody is asked. `done` is
    /// called now or later; what is no identity is a refusal.
    using Identity = base::Expected<std::shared_ptr<const Who>, http::Response>;
    void identify(const http::Request&, base::Function<void(Identity)> done);

    /// `done` is called now or later, with the refusal; nothing: the request may be answered.
    using Done = base::Function<void(std::optional<http::Response>)>;
    void admit(const http::Request&, Done done);

    /// Failed log-ins and denials are logged and counted, and from now on recorded there too.
    void set_audit(std::shared_ptr<audit::Trail> trail) { audit_ = std::move(trail); }
    /// `peer`: ADDRESS:PORT.
    void note_denial(const std::string& principal, const std::string& peer,
                     const std::string& path);
    uint64_t failed_logins() const { return failed_logins_; }
    uint64_t denials() const { return denials_; }

  private:
    void note_login(const std::string& principal, const std::string& peer, const char* mechanism);
    /// `user`: the name that the client gave; empty: none.
    void note_failed_login(const std::string& user, const std::string& peer, const char* mechanism,
                           const std::string& reason);
    void record(audit::Event);
    bool open_to_all(const std::string& path) const;
    std::optional<http::Response> refusal(const std::string& principal,
                                          const std::string& peer) const;

    const Settings& settings_;
    const Access& access_;
    metadata::ImagePtr image_ = metadata::Image::empty();
    std::optional<rights::Authorizer> authorizer_;  // nothing: everybody may read everything
    Passwords passwords_;
    std::shared_ptr<audit::Trail> audit_;  // null: there is none
    Repeated logged_;
    uint64_t failed_logins_ = 0;
    uint64_t denials_ = 0;
};

/// The name and the password of a header "Authorization: Basic …".
struct BasicLogin {
    std::string name;
    std::string password;
};
std::optional<BasicLogin> basic_login(std::string_view authorization);

}  // namespace broker::monitor
