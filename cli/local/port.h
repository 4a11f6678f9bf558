#pragma once
#include <cstdint>

#include "common/base/status.h"

namespace cli::local {

/// kAlreadyExists if something listens on that port of 127.0.0.1; the message says what, as far as
/// this user may see it, and names the `option` that chooses another port.
base::Status port_is_free(uint16_t port, const char* option = "--port");

}  // namespace cli::local
