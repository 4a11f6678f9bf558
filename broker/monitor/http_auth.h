#pragma once
#include <memory>
#include <optional>
#include <string>

#include "broker/access/access.h"
#include "broker/access/passwords.h"
#include "broker/audit/trail.h"
#include "broker/shard/log_limiter.h"
#include "common/base/expected.h"
#include "common/base/function.h"
#include "common/io/http/server.h"
#include "common/security/rights/authorizer.h"

namespace broker::monitor {

/// Authenticates and authorizes HTTP requests. Without an authorizer, all paths are public. With
/// one, only the probes are, and the metrics unless http.metrics.open is false. Other paths need a
/// client certificate or a Basic password, and the right to describe the cluster. Runs on the
/// first of its shards. The schema registry uses only identify().
class HttpAuth {
  public:
    struct Options {
        const char* listener = HttpSettings::kListener;
        bool requires_login = false;  // even without an authorizer
        Passwords::Limits passwords{.max_waiting = 256, .max_per_address = 4};
    };
    HttpAuth(const Settings&, const Access&, io::Shards& shards, const Options&);

    /// Uses the image's users and ACLs from now on.
    void set_image(const metadata::ImagePtr&);

    /// Authenticates by certificate or password; unless a log-in is required, every client is
    /// anonymous. `done` may run inline, and receives the principal or an error response.
    using Identity = base::Expected<std::shared_ptr<const Principal>, http::Response>;
    void identify(const http::Request&, base::Function<void(Identity)> done);

    /// `done` may run inline, and receives an error response, or nullopt if the request is allowed.
    using Done = base::Function<void(std::optional<http::Response>)>;
    void admit(const http::Request&, Done done);

    /// Also records failed log-ins and denials in the audit trail. They are always logged and
    /// counted.
    void set_audit(std::shared_ptr<audit::Trail> trail) { audit_ = std::move(trail); }
    /// `peer`: ADDRESS:PORT.
    void note_denial(const std::string& principal, const std::string& peer,
                     const std::string& path);
    void note_login(const std::string& principal, const std::string& peer, const char* mechanism,
                    audit::Details details = {});
    /// `user`: the name that the client gave, if any.
    void note_failed_login(const std::string& user, const std::string& peer, const char* mechanism,
                           const std::string& reason);
    uint64_t failed_logins() const { return failed_logins_; }
    uint64_t denials() const { return denials_; }

  private:
    audit::Client http_client(const std::string& principal, const std::string& peer) const;
    void record(audit::Event);
    bool is_public(const std::string& path) const;

    const Settings& settings_;
    const Access& access_;
    const Options options_;
    metadata::ImagePtr image_ = metadata::Image::empty();
    std::optional<rights::Authorizer> authorizer_;  // unset: all paths are public
    Passwords passwords_;
    std::shared_ptr<audit::Trail> audit_;  // null if auditing is off
    LogLimiter log_limiter_;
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
