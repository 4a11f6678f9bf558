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
#include "config/protocol.h"

namespace io::tls {
class Context;
}

namespace cli {

/// How a client gets into a cluster: whom it trusts, and who it says it is. Without settings it
/// speaks plaintext, as nobody.
struct Access {
    config::Protocol protocol = config::Protocol::plaintext;
    std::shared_ptr<const io::tls::Context> tls;  // set where the protocol has TLS
    std::string mechanism;                        // of SASL, where the protocol has that
    std::string user;                             // none with OAUTHBEARER
    std::string secret;                           // the user's password, or the token
    bool delegated = false;                       // user and secret are of a delegation token
    std::string token_file;                       // of OAUTHBEARER: it is renewed there

    /// For libraries that can't read the key stores of Java. Empty: not set.
    struct Pem {
        std::string key;
        std::string certificates;  // its own first
        std::string trusted;
    };
    Pem pem;
};

/// Of an option; nothing: it is not set.
using ClientOptions = std::function<std::optional<std::string>(std::string_view)>;

/// Options are those of Java's clients (sasl.jaas.config, ssl.truststore.location) or librdkafka's
/// (sasl.username, ssl.ca.location). kInvalidArgument names the option and what to do; no secret is
/// in it.
base::Result<Access> access_by(const ClientOptions& options, base::TimestampMs now);

/// Single settings, over those of the file: they are clients' alone, and no node takes them for its
/// own.
inline constexpr auto access_variables = std::to_array<std::pair<std::string_view, const char*>>({
    {"security.protocol", "MOLDAU_SECURITY_PROTOCOL"},
    {"sasl.mechanism", "MOLDAU_SASL_MECHANISM"},
    {"sasl.username", "MOLDAU_SASL_USERNAME"},
    {"sasl.password", "MOLDAU_SASL_PASSWORD"},
    {"ssl.ca.location", "MOLDAU_SSL_CA_LOCATION"},
});

/// By a properties file, which may be "" for none, and the environment.
base::Result<Access> read_access(const std::string& file);

/// The token that is in an Access::token_file now. What was read of it before counts while it can't
/// be read.
base::Result<std::string> read_token(const std::string& file);

}  // namespace cli
