#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Authentication of clients and nodes: keys, principals and SASL mechanisms. All code here is
/// pure; OpenSSL does the cryptography.
namespace identity {

enum class Hash : uint8_t { sha256, sha512 };

/// 32 or 64 bytes.
size_t size_of(Hash);
std::string digest(Hash, std::string_view bytes);
std::string hmac(Hash, std::string_view key, std::string_view bytes);
/// PBKDF2 with HMAC, with an output as long as the hash: Hi() in RFC 5802.
std::string pbkdf2(Hash, std::string_view password, std::string_view salt, int iterations);

/// Compares in constant time: the duration depends only on the sizes.
bool same_secret(std::string_view a, std::string_view b);

/// Strict: returns nullopt for non-canonical input (white space, missing or excess padding).
std::optional<std::string> from_base64(std::string_view text);
/// The variant for URLs and tokens: with - and _, without padding.
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace identity
