#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"

namespace config {

/// What the options of a single listener begin with.
constexpr std::string_view kOfListeners = "listener.name.";

/// An option that is set for one listener, or for one mechanism of SASL there.
struct ListenerKey {
    std::string listener;   // "external"
    std::string mechanism;  // "plain"; empty: all
    std::string option;     // "sasl.jaas.config"

    /// "listener.name.external.plain.sasl.jaas.config".
    std::string text() const;
};

/// Takes a key apart by the listeners that there are. Variables of the environment don't tell '.',
/// '_' and '-' apart in every image, so that any of them stands for the others in names.
/// kInvalidArgument names the nearest listener.
base::Result<ListenerKey> parse_listener_key(std::string_view key,
                                             const std::vector<std::string>& listeners);

}  // namespace config
