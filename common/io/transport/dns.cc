#include "common/io/transport/dns.h"

#include <spdlog/spdlog.h>

#include "common/io/host.h"
#include "common/io/resolver.h"

namespace transport {

namespace {

/// A target has one address family, so IPv4 addresses are mapped.
std::string target_of(const io::Resolver::Addresses& addresses, uint16_t port) {
    std::string list;
    for (const auto& ip : addresses) {
        if (!list.empty()) list += ',';
        list += io::host_port((ip.is_v4() ? "::ffff:" : "") + ip.to_string(), port);
    }
    return "ipv6:" + list;
}

}  // namespace

void log_dns_warning(const std::string& address) {
    const std::string host = io::host_of(address);
    const auto warning = io::shared_resolver().take_warning(host);
    if (!warning) return;
    if (warning->error.ok())
        spdlog::warn("DNS lookup is slow: {}: no response for {} ms", host,
                     warning->waited.count());
    else spdlog::warn("DNS lookup failed: {}", base::message(warning->error));
}

std::string channel_target(const std::string& address) {
    const std::string host = io::host_of(address);
    if (const auto port = io::port_of(address); port && !io::parse_ip(host)) {
        const auto previous = io::shared_resolver().resolve(host, {});
        const bool slow = previous.was_slow || previous.slow_in.count() == 0;
        if (slow && !previous.addresses.empty()) return target_of(previous.addresses, *port);
    }
    return "dns:///" + address;
}

}  // namespace transport
