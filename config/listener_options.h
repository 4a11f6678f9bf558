#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "config/listener_view.h"

namespace config {

/// An option as one listener has it: what was set, or else its default; empty: it has neither. The
/// configuration was checked.
std::string text_of(const ListenerView&, std::string_view option);
/// The same of options that always have a value.
int64_t number_of(const ListenerView&, std::string_view option);
bool is_on(const ListenerView&, std::string_view option);

/// Whether the controller listener takes connections with TLS and without: the option
/// controller.listener.ssl.migration.enable.
bool takes_both(const Configs& static_configs);

}  // namespace config
