#include "common/io/transport/direct/status_message.h"

#include <charconv>
#include <cstdint>

#include "fmt/core.h"

namespace transport {

namespace {

constexpr std::string_view kBadGateway = "the proxy can't connect to the node: HTTP status 502";

}  // namespace

std::string encode_status_message(std::string_view text) {
    std::string out;
    for (const char c : text.substr(0, max_status_message_bytes)) {
        if (c > ' ' && c <= '~' && c != '%') out += c;
        else out += fmt::format("%{:02X}", static_cast<uint8_t>(c));
    }
    return out;
}

std::string decode_status_message(std::string_view text) {
    constexpr size_t escape_bytes = 3;
    std::string out;
    while (!text.empty()) {
        uint8_t byte = 0;
        const bool is_escape =
            text.front() == '%' && text.size() >= escape_bytes &&
            std::from_chars(&text[1], &text[2] + 1, byte, 16).ptr == &text[2] + 1;
        out += is_escape ? static_cast<char>(byte) : text.front();
        text.remove_prefix(is_escape ? escape_bytes : 1);
    }
    return out;
}

base::Status http_failure(std::string_view http_status) {
    if (http_status == "502") return base::unavailable(std::string(kBadGateway));
    return base::unavailable("the response is not gRPC's; its HTTP status is " +
                             encode_status_message(http_status));
}

/// There is one code for all connection errors, so only the message identifies a refused one.
/// nginx responds with 502, and Envoy with a gRPC status that quotes the error.
bool is_connection_refused(const base::Status& status) {
    const std::string message = base::message(status);
    return absl::IsUnavailable(status) &&
           (message == kBadGateway || message.find("Connection refused") != std::string::npos);
}

}  // namespace transport
