#include "common/kafka_client/endpoint.h"

#include <charconv>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"
#include "common/io/host.h"

namespace kafka_client {
namespace {

constexpr uint16_t default_port = 9092;

base::Result<Endpoint> parse_endpoint(std::string_view text) {
    const auto wrong = [&](const std::string& why) {
        return base::invalid("'" + std::string(text) + "' is not HOST:PORT: " + why);
    };
    std::string_view host = text;
    std::string_view port;
    if (text.starts_with('[')) {
        const size_t end = text.find(']');
        if (end == std::string_view::npos) return wrong("the ']' is missing");
        host = text.substr(1, end - 1);
        port = text.substr(end + 1);
        if (!port.empty() && !port.starts_with(':')) return wrong("text after the ']'");
        if (!port.empty()) port.remove_prefix(1);
    } else if (const size_t colon = text.find(':'); colon != std::string_view::npos) {
        host = text.substr(0, colon);
        port = text.substr(colon + 1);
        if (port.empty()) return wrong("the port is missing");
    }
    if (host.empty()) return wrong("the host is missing");
    Endpoint out{std::string(host), default_port};
    if (port.empty()) return out;
    const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), out.port);
    if (error != std::errc{} || end != port.data() + port.size() || out.port == 0)
        return wrong("the port must be a number from 1 to 65535");
    return out;
}

}  // namespace

std::string Endpoint::text() const { return io::host_port(host, port); }

base::Result<std::vector<Endpoint>> parse_endpoints(const std::string& text) {
    std::vector<Endpoint> out;
    for (const auto part : absl::StrSplit(text, ',')) {
        ASSIGN_OR_RETURN(Endpoint one, parse_endpoint({part.data(), part.size()}));
        out.push_back(std::move(one));
    }
    return out;
}

}  // namespace kafka_client
