#pragma once
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/status.h"
#include "base/time.h"
#include "cli/client/properties.h"
#include "config/protocol.h"

namespace io::tls {
class Context;
}

namespace cli {

/// A client's security settings: the authorities it trusts and its credentials. The default is
/// anonymous plaintext.
struct Access {
    config::Protocol protocol = config::Protocol::plaintext;
    std::shared_ptr<const io::tls::Context> tls;  // set if the protocol uses TLS
    std::string mechanism;                        // set if the protocol uses SASL
    std::string user;                             // empty with OAUTHBEARER
    std::string secret;                           // the user's password, or the token
    bool delegated = false;                       // user and secret are a delegation token's
    std::string token_file;                       // OAUTHBEARER: reread for a renewed token

    /// PEM text for libraries that can't read Java key stores. Empty if not set.
    struct Pem {
        std::string key;
        std::string certificates;  // leaf first
        std::string trusted;
    };
    Pem pem;
};

/// Returns the value of an option, or nullopt if it is not set.
using ClientOptions = std::function<std::optional<std::string>(std::string_view)>;

/// Accepts the options of the Java client (sasl.jaas.config, ssl.truststore.location) and of
/// librdkafka (sasl.username, ssl.ca.location). A kInvalidArgument names the option and the remedy,
/// and never contains a secret.
base::Result<Access> parse_access(const ClientOptions& options, base::TimestampMs now);

/// Environment variables that override the properties file. They apply only to clients: a node
/// never reads them as its own configuration.
inline constexpr auto access_variables = std::to_array<std::pair<std::string_view, const char*>>({
    {"security.protocol", "MOLDAU_SECURITY_PROTOCOL"},
    {"sasl.mechanism", "MOLDAU_SASL_MECHANISM"},
    {"sasl.username", "MOLDAU_SASL_USERNAME"},
    {"sasl.password", "MOLDAU_SASL_PASSWORD"},
    {"ssl.ca.location", "MOLDAU_SSL_CA_LOCATION"},
});

/// Reads the settings from a properties file ("" for none) and the environment.
base::Result<ClientProperties> read_client_settings(const std::string& file);
/// `set` must outlive the result.
ClientOptions options_in(const ClientProperties& set);
/// Reads and parses the settings.
base::Result<Access> read_access(const std::string& file);

/// Returns the current token in an Access::token_file, or the last one read if the file is
/// unreadable.
base::Result<std::string> read_token(const std::string& file);

}  // namespace cli
