#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "common/config/listener_view.h"

namespace config {

/// A listener's value for an option, or else the default; empty if there is neither. The
/// configuration must have been validated.
std::string text_of(const ListenerView&, std::string_view option);
/// Typed variants, for options that always have a value.
int64_t number_of(const ListenerView&, std::string_view option);
bool is_on(const ListenerView&, std::string_view option);

/// Whether the controller listener accepts both TLS and plaintext connections
/// (controller.listener.ssl.migration.enable).
bool accepts_tls_and_plaintext(const Configs& static_configs);

}  // namespace config
