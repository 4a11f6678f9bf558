#pragma once
#include <string_view>

namespace io {

/// Whether an address or host name refers to this machine's loopback interface.
constexpr bool is_loopback(std::string_view host) {
    constexpr std::string_view mapped = "::ffff:";  // IPv4 on a dual-stack socket
    if (host.starts_with(mapped)) host.remove_prefix(mapped.size());
    return host == "localhost" || host == "::1" || host.starts_with("127.");
}

}  // namespace io
