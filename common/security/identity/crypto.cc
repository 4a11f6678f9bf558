#include "common/security/identity/crypto.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

const EVP_MD* function_of(Hash hash) { return hash == Hash::sha256 ? EVP_sha256() : EVP_sha512(); }

}  // namespace

size_t size_of(Hash hash) { return hash == Hash::sha256 ? 32 : 64; }

std::string digest(Hash hash, std::string_view bytes) {
    std::string out(size_of(hash), '\0');
    CHECK(EVP_Digest(bytes.data(), bytes.size(), writable_octets(out), nullptr, function_of(hash),
                     nullptr) == 1);
    return out;
}

std::string hmac(Hash hash, std::string_view key, std::string_view bytes) {
    std::string out(size_of(hash), '\0');
    // To OpenSSL, a null key means "reuse the previous key".
    const char* from = key.empty() ? "" : key.data();
    CHECK(HMAC(function_of(hash), from, static_cast<int>(key.size()), octets_of(bytes),
               bytes.size(), writable_octets(out), nullptr) != nullptr);
    return out;
}

std::string pbkdf2(Hash hash, std::string_view password, std::string_view salt, int iterations) {
    std::string out(size_of(hash), '\0');
    const char* from = password.empty() ? "" : password.data();
    CHECK(PKCS5_PBKDF2_HMAC(from, static_cast<int>(password.size()), octets_of(salt),
                            static_cast<int>(salt.size()), iterations, function_of(hash),
                            static_cast<int>(out.size()), writable_octets(out)) == 1);
    return out;
}

bool same_secret(std::string_view a, std::string_view b) {
    return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::optional<std::string> from_base64(std::string_view text) {
    std::string out;
    if (!absl::Base64Unescape({text.data(), text.size()}, &out) || absl::Base64Escape(out) != text)
        return std::nullopt;
    return out;
}

std::optional<std::string> from_base64url(std::string_view text) {
    std::string out;
    if (!absl::WebSafeBase64Unescape({text.data(), text.size()}, &out) ||
        absl::WebSafeBase64Escape(out) != text)
        return std::nullopt;
    return out;
}

}  // namespace identity
