#include "broker/console/safety.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "io/host.h"
#include "io/loopback.h"

namespace broker::console {

namespace {

/// Of "Example.org.:9644" the plain "example.org"; of "[::1]:9644" "[::1]". The port may be
/// missing.
std::string name_in(const std::string& host) {
    if (host.starts_with('[')) return host.substr(0, host.find(']') + 1);
    auto name = absl::AsciiStrToLower(host.substr(0, host.find(':')));
    if (name.ends_with('.')) name.pop_back();
    return name;
}

bool is_address(std::string_view host) {
    const auto of_ipv4 = [](char c) { return c == '.' || (c >= '0' && c <= '9'); };
    return host.starts_with('[') || std::ranges::all_of(host, of_ipv4);
}

}  // namespace

http::Response guarded(http::Response response) {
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

bool is_own_name(const std::string& host, const std::vector<std::string>& known) {
    const auto name = name_in(host);
    // Who sends none is no browser.
    if (is_address(name) || name.find('.') == std::string::npos) return true;
    for (const std::string_view end : {".localhost", ".local", ".internal", ".svc"})
        if (name.ends_with(end)) return true;
    return std::ranges::any_of(known, [&](const auto& one) { return name == name_in(one); });
}

std::optional<std::string> too_far_for_messages(const std::string& peer, bool to_all) {
    if (to_all || io::is_loopback(io::host_of(peer))) return std::nullopt;
    return "without a log-in, messages are read and changes are made only on the broker's own "
           "machine. To allow it to everybody who reaches this port: console.messages=true";
}

std::optional<std::string> forged(const http::Request& request) {
    // A browser lets no other site's page send this header.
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
