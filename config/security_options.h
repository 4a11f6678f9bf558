#pragma once
#include <string_view>
#include <vector>

#include "base/options.h"

namespace config {

/// The rows of broker_options() for TLS, log-ins, rights and quotas.
std::vector<base::Option> security_options();

/// Whether a listener may have the option for itself, as listener.name.NAME.OPTION.
bool per_listener(std::string_view option);
/// Whether it counts only for a mechanism of a listener: listener.name.NAME.plain.OPTION.
bool per_mechanism(std::string_view option);
/// Whether listener.name.NAME.MECHANISM.OPTION has an effect. `mechanism` is in lower case.
bool applies_to_mechanism(std::string_view option, std::string_view mechanism);
/// Why an option that is per_mechanism() is ignored elsewhere.
constexpr const char* kWithoutMechanism =
    "it is read only as listener.name.NAME.plain.sasl.jaas.config, for the users of PLAIN, and as "
    "listener.name.NAME.oauthbearer.sasl.jaas.config, for TLS to the issuer of tokens";

/// What parse() doesn't know of a value: rules, principals, users. The message has no secret.
base::Status check_security_text(const base::Option&, std::string_view text);

}  // namespace config
