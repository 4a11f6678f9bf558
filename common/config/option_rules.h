#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/base/options.h"

namespace config {

/// The restriction on an option whose feature is not supported.
struct UnsupportedFeature {
    std::string neutral_value;  // the only accepted value, which disables the feature
    std::string why;            // the reason for rejecting other values
};
/// Returns nullopt for unrestricted options. Topic and broker options of one name share a rule.
std::optional<UnsupportedFeature> unsupported_feature(std::string_view option);

/// The value that a topic uses if its stored value can't be parsed, as after a downgrade, and the
/// default could delete records. Returns nullopt if the default is safe.
std::optional<std::string> safe_fallback(std::string_view topic_option);

/// Whether a dynamic value of the option is stored and described, while the broker keeps using its
/// static value.
bool is_fixed_at_start(std::string_view broker_option);

/// Validates a dynamic topic or broker config. Rejects what parse() rejects, unsupported features,
/// and security settings that need a restart.
base::Status check_value(const base::Option&, std::string_view text);

}  // namespace config
