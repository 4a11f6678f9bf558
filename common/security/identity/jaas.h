#pragma once
#include <map>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace identity {

/// One login module of sasl.jaas.config: a client's credentials, or a listener's users.
struct JaasLogin {
    std::string module;
    std::map<std::string, std::string> options;

    /// Returns null if the option is absent.
    const std::string* find(const std::string& option) const;
};

/// Parses `org.apache.kafka.common.security.plain.PlainLoginModule required username="a"
/// password="b";` as Java does. Errors give the position but never the text, which may be a
/// password.
base::Result<JaasLogin> parse_jaas(std::string_view text);

/// Formats an option, quoted so that parse_jaas() and Java read the same value.
std::string to_jaas(std::string_view option, std::string_view value);

}  // namespace identity
