#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace config {

/// The prefix of per-listener options.
constexpr std::string_view kListenerPrefix = "listener.name.";

/// The key of an option that is set for one listener, or for one of its SASL mechanisms.
struct ListenerKey {
    std::string listener;   // "external"
    std::string mechanism;  // "plain"; empty: all
    std::string option;     // "sasl.jaas.config"

    /// "listener.name.external.plain.sasl.jaas.config".
    std::string text() const;
};

/// Splits a key, given the names of the configured listeners. '.', '_' and '-' are interchangeable
/// in names, because not every container image distinguishes them in environment variables.
/// kInvalidArgument suggests the closest listener name.
base::Result<ListenerKey> parse_listener_key(std::string_view key,
                                             const std::vector<std::string>& listeners);

}  // namespace config
