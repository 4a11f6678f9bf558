#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace config {

/// A listener's security protocol, from listener.security.protocol.map.
enum class Protocol : uint8_t { plaintext, ssl, sasl_plaintext, sasl_ssl };

constexpr bool uses_tls(Protocol p) { return p == Protocol::ssl || p == Protocol::sasl_ssl; }
constexpr bool uses_sasl(Protocol p) {
    return p == Protocol::sasl_plaintext || p == Protocol::sasl_ssl;
}

/// "SASL_SSL".
constexpr std::string_view name(Protocol p) {
    constexpr std::string_view names[] = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};
    return names[static_cast<size_t>(p)];
}
constexpr std::optional<Protocol> protocol(std::string_view text) {
    for (const auto p :
         {Protocol::plaintext, Protocol::ssl, Protocol::sasl_plaintext, Protocol::sasl_ssl})
        if (name(p) == text) return p;
    return std::nullopt;
}

}  // namespace config
