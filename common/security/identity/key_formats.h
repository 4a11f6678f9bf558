#pragma once
#include <openssl/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/security/identity/keys.h"

struct X509_sig_st;

/// The parsers behind keys.h. Their errors are meant to follow the input's name: "is truncated".
namespace identity {

template <auto free>
struct Deleter {
    template <class T>
    void operator()(T* object) const {
        free(object);
    }
};
/// Owns one of OpenSSL's objects: Owned<BIO, BIO_free_all>.
template <class T, auto free>
using Owned = std::unique_ptr<T, Deleter<free>>;

/// Conversions between strings and OpenSSL's unsigned bytes.
inline const unsigned char* octets_of(std::string_view s) {
    return reinterpret_cast<const unsigned char*>(s.data());
}
inline unsigned char* writable_octets(std::string& s) {
    return reinterpret_cast<unsigned char*>(s.data());
}
std::string_view content_of(const ASN1_STRING*);
/// Copies bytes that OpenSSL allocated, and frees them. A negative size is an error: empty.
std::string adopt_octets(unsigned char* octets, int size);

/// Restores OpenSSL's thread-local error queue on destruction. Otherwise a connection on the same
/// thread would mistake leftover errors for its own.
class QuietErrors {
  public:
    QuietErrors();
    ~QuietErrors();
    QuietErrors(const QuietErrors&) = delete;
    QuietErrors& operator=(const QuietErrors&) = delete;
};

/// Selects what to read from a store, and holds the passwords.
struct ReadOptions {
    bool keys = false;  // false: read only the certificates to trust
    std::optional<std::string> store_password;
    std::optional<std::string> key_password;

    /// The name of the setting that holds the store's password.
    std::string setting() const {
        return keys ? "ssl.keystore.password" : "ssl.truststore.password";
    }
    /// The password for a key in the store.
    std::string effective_key_password() const {
        return key_password ? *key_password : store_password.value_or("");
    }
};

struct KeyStoreContents {
    std::vector<PrivateKey> keys;
    std::vector<Certificate> certificates;
};

base::Status read_pem(std::string_view text, const ReadOptions&, KeyStoreContents&);
base::Status read_pkcs12(std::string_view bytes, const ReadOptions&, KeyStoreContents&);
base::Status read_jks(std::string_view bytes, const ReadOptions&, KeyStoreContents&);

/// Returns the text that `write` writes to a BIO.
std::string write_to_string(const std::function<void(BIO*)>& write);
/// "2026-12-23 04:26:40 UTC"
std::string date_text(base::TimestampMs);

/// These parse DER, and return null if it is invalid.
Certificate to_certificate(std::string_view der);
PrivateKey to_key(std::string_view pkcs8);
/// These decrypt an EncryptedPrivateKeyInfo, including ciphers that only the legacy provider has.
PrivateKey to_key(std::string_view encrypted, const std::string& password);
PrivateKey to_key(const X509_sig_st& encrypted, const std::string& password);

/// Whether the key derivation has so many iterations that reading the file would hang.
bool too_many_rounds(const X509_ALGOR& encryption);
constexpr long kMaxKdfIterations = 5'000'000;

/// OpenSSL's default algorithms, and the legacy ones where that provider is installed: RC2, DES.
OSSL_LIB_CTX* legacy_context();

}  // namespace identity
