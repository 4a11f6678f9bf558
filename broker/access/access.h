#pragma once
#include <openssl/types.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/status.h"
#include "broker/access/issuer_keys.h"
#include "broker/access/keys.h"
#include "broker/access/principal.h"
#include "broker/settings.h"
#include "security/identity/jaas.h"
#include "security/identity/login.h"
#include "security/identity/principal_rules.h"

namespace io {
class Shards;
class Timer;
}  // namespace io

namespace broker {

/// Who gets in at which listener: its keys, and how its clients log in.
class Access {
  public:
    /// kInvalidArgument names the option that can't be right. The settings outlive it.
    static base::Result<std::unique_ptr<Access>> open(const Settings&);
    ~Access();

    /// Null: the listener speaks no TLS.
    ListenerKeys* keys(std::string_view listener) const;

    /// Of each listener that speaks TLS. From any thread.
    std::vector<CertificateStatus> certificates() const;

    /// Who shows this certificate there; null: it has shown none. kPermissionDenied if it has no
    /// name that ssl.principal.source asks for, or no rule of ssl.principal.mapping.rules fits.
    base::Result<Who> owner(std::string_view listener, const X509* certificate) const;

    /// How clients log in there by SASL. `image` gives the newest one, with its users, on the
    /// thread of the connections that use it.
    using GetImage = std::function<metadata::ImagePtr()>;
    identity::LoginRules logins(std::string_view listener, const GetImage& image) const;

  private:
    struct OfListener {
        std::unique_ptr<ListenerKeys> keys;
        std::vector<std::string> name_sources = {"subject"};
        identity::PrincipalRules names;
        std::vector<std::string> mechanisms;
        identity::JaasLogin plain;
        bool plain_cluster_users = false;                            // never without TLS
        std::unique_ptr<IssuerKeys> issuer;                          // of tokens for OAUTHBEARER
        std::map<std::string, int64_t, std::less<>> max_session_ms;  // by mechanism
    };
    Access();

    base::Status add(const Settings&, const std::string& listener, config::Protocol);
    static base::Status add_mechanism(OfListener&, const config::ListenerView&,
                                      const std::string& mechanism);
    void follow_controller_listener(const std::string& name);
    void renew_keys();

    std::map<std::string, OfListener, std::less<>> listeners_;
    ListenerKeys* followed_ = nullptr;    // the controller listener's, if others wait for them
    std::string token_key_;               // delegation.token.secret.key
    std::unique_ptr<io::Shards> shards_;  // null: there is nothing to renew
    std::unique_ptr<io::Timer> timer_;
};

}  // namespace broker
