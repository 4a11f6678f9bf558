#pragma once
#include <atomic>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/config/listener_view.h"
#include "common/security/identity/jaas.h"

namespace broker {

/// Where an issuer publishes its keys: sasl.oauthbearer.jwks.endpoint.url. As in Kafka, the ssl.*
/// options for an https URL are those in the JAAS text of OAUTHBEARER, not the listener's.
class JwksEndpoint {
  public:
    /// kInvalidArgument: there is no URL, or a key store or trust store can't be read.
    static base::Result<JwksEndpoint> open(const config::ListenerView&);

    bool is_file() const { return url_.starts_with("file:"); }
    /// The URL as logs may show it.
    std::string name() const;
    /// Blocks for up to 10 s, or until `cancelled` is set. Reads the stores again, as they may have
    /// been renewed.
    base::Result<std::string> fetch(const std::atomic<bool>& cancelled) const;

  private:
    JwksEndpoint() = default;

    std::string url_;
    identity::JaasLogin jaas_;  // empty unless the URL is https
};

/// Returns the URL without its user, password and query.
std::string url_without_secrets(std::string_view url);

}  // namespace broker
