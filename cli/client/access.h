#pragma once
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "cli/client/properties.h"
#include "common/base/status.h"
#include "common/kafka_client/access.h"

namespace cli {

using kafka_client::Access;
using kafka_client::ClientOptions;
using kafka_client::options_in;
using kafka_client::parse_access;
using kafka_client::read_token;

/// Environment variables that override the properties file. They apply only to clients: a node
/// never reads them as its own configuration.
inline constexpr auto access_variables = std::to_array<std::pair<std::string_view, const char*>>({
    {"security.protocol", "MOLDAU_SECURITY_PROTOCOL"},
    {"sasl.mechanism", "MOLDAU_SASL_MECHANISM"},
    {"sasl.username", "MOLDAU_SASL_USERNAME"},
    {"sasl.password", "MOLDAU_SASL_PASSWORD"},
    {"ssl.ca.location", "MOLDAU_SSL_CA_LOCATION"},
});

/// Reads the settings from a properties file ("" for none), the environment and `overrides`. A
/// later source takes precedence.
base::Result<ClientProperties> read_client_settings(const std::string& file,
                                                    const ClientProperties& overrides = {});
/// Reads and parses the settings.
base::Result<Access> read_access(const std::string& file, const ClientProperties& overrides = {});

}  // namespace cli
