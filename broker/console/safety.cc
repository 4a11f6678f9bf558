#include "broker/console/safety.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "common/io/host.h"
#include "common/io/loopback.h"

namespace broker::console {

namespace {

/// Strips the optional port and normalizes: "Example.org.:9644" becomes "example.org", and
/// "[::1]:9644" becomes "[::1]".
std::string hostname_of(const std::string& host) {
    if (host.starts_with('[')) return host.substr(0, host.find(']') + 1);
    auto name = absl::AsciiStrToLower(host.substr(0, host.find(':')));
    if (name.ends_with('.')) name.pop_back();
    return name;
}

bool is_address(std::string_view host) {
    const auto is_ipv4_char = [](char c) { return c == '.' || (c >= '0' && c <= '9'); };
    return host.starts_with('[') || std::ranges::all_of(host, is_ipv4_char);
}

}  // namespace

http::Response with_security_headers(http::Response response) {
    response.headers.insert(
        response.headers.end(),
        {{"Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
          "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
          "require-trusted-types-for 'script'; trusted-types 'none'"},
         {"X-Content-Type-Options", "nosniff"},
         {"Referrer-Policy", "no-referrer"},
         {"Cross-Origin-Resource-Policy", "same-origin"}});
    return response;
}

bool is_trusted_host(const std::string& host, const std::vector<std::string>& known) {
    const auto name = hostname_of(host);
    // An empty Host is allowed, because browsers always send one.
    if (is_address(name) || name.find('.') == std::string::npos) return true;
    for (const std::string_view suffix : {".localhost", ".local", ".internal", ".svc"})
        if (name.ends_with(suffix)) return true;
    return std::ranges::any_of(
        known, [&](const auto& known_host) { return name == hostname_of(known_host); });
}

std::optional<std::string> remote_access_error(const std::string& peer, bool allow_remote) {
    if (allow_remote || io::is_loopback(io::host_of(peer))) return std::nullopt;
    return "without a log-in, messages and schemas are read and changes are made only on the "
           "broker's own "
           "machine. To allow it to everybody who reaches this port: console.messages=true";
}

std::optional<std::string> csrf_error(const http::Request& request) {
    // Browsers don't let a page of another site send this header.
    if (request.requested_with != "moldau-console")
        return "the header X-Requested-With: moldau-console is missing";
    if (request.origin.empty()) return std::nullopt;
    const auto scheme = request.origin.find("://");
    const auto from =
        scheme == std::string::npos ? request.origin : request.origin.substr(scheme + 3);
    if (!absl::EqualsIgnoreCase(from, request.host))
        return "a page of " + request.origin + " may not write here";
    return std::nullopt;
}

}  // namespace broker::console
