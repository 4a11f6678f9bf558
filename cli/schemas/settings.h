#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "cli/client/properties.h"
#include "cli/terminal/common.h"
#include "common/base/status.h"
#include "common/io/tls/options.h"

namespace cli {

inline constexpr const char* kRegistryUrlKey = "schema.registry.url";

/// The addresses of a schema registry, and the credentials to send to it.
struct RegistrySettings {
    std::vector<std::string> urls;  // of equivalent nodes, without a final slash
    bool discovered = false;        // the brokers named them
    std::string user;
    std::string password;
    std::string token;       // instead of a user
    std::string token_file;  // reread for a renewed token
    /// The credentials are those of a cluster that has TLS, so they are not sent without it.
    bool requires_https = false;
    io::tls::Material tls;
    /// The command's option that names the file of these settings, for messages.
    std::string option = "--command-config";
};

/// "URL[,URL]". kInvalidArgument never quotes a password.
base::Result<std::vector<std::string>> parse_registry_urls(std::string_view text);

/// Reads all but the URLs. The properties of Confluent's clients (basic.auth.user.info,
/// bearer.auth.token, schema.registry.ssl.*) take precedence over those for the brokers.
base::Result<RegistrySettings> parse_registry_settings(const ClientProperties&);

/// The registry of a command's cluster: at `urls`, or else at schema.registry.url of its settings,
/// or else where the brokers serve it. kUnimplemented: none of them does.
base::Result<RegistrySettings> find_registry(const Common&, const std::string& urls);

}  // namespace cli
