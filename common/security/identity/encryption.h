#pragma once
#include <optional>
#include <string>
#include <string_view>

/// Authenticated encryption with AES-256-GCM. The cipher's key is HMAC-SHA-256 of `salt` under
/// `key`. A salt must never be used twice, which is why the nonce can be zero.
namespace identity {

/// The ciphertext, followed by a tag of 16 bytes.
std::string encrypt(std::string_view key, std::string_view salt, std::string_view text);
/// nullopt if the key or the salt is another one, or the bytes were changed.
std::optional<std::string> decrypt(std::string_view key, std::string_view salt,
                                   std::string_view bytes);

}  // namespace identity
