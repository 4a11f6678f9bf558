#pragma once
#include <openssl/types.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"

namespace identity {

struct FreeKey {
    void operator()(EVP_PKEY*) const;
};
struct FreeCertificate {
    void operator()(X509*) const;
};
using PrivateKey = std::unique_ptr<EVP_PKEY, FreeKey>;
using Certificate = std::unique_ptr<X509, FreeCertificate>;

/// A file or setting that holds keys or certificates. PEM, PKCS12 and JKS are detected by content.
struct KeyText {
    /// Used in errors: "ssl.keystore.location=/etc/moldau/node.p12".
    std::string name;
    std::string bytes;
};

/// The private key and certificate chain of a node or client.
struct Identity {
    PrivateKey key;
    /// The key's own certificate first, then the issuers that were provided.
    std::vector<Certificate> chain;
};

/// ssl.keystore.password and ssl.key.password. The former is the default for the latter.
struct KeyPasswords {
    std::optional<std::string> store;
    std::optional<std::string> key;
};

/// Reads a private key and its certificates, which may be spread over the texts in any order. If
/// there are several keys, picks the first with a valid certificate. Errors name the text and the
/// remedy, and contain no secrets.
base::Result<Identity> read_identity(std::span<const KeyText> texts, const KeyPasswords& passwords,
                                     base::TimestampMs now);

/// Reads the certificates to trust; the result is never empty. They need not be self-signed, so a
/// context that uses them needs X509_V_FLAG_PARTIAL_CHAIN. Without a password
/// (ssl.truststore.password), the store's integrity is not checked.
base::Result<std::vector<Certificate>> read_trusted(const KeyText& text,
                                                    const std::optional<std::string>& password,
                                                    base::TimestampMs now);

/// For libraries that accept only PEM, such as gRPC. The key is not encrypted.
std::string to_pem(const EVP_PKEY& key);
std::string to_pem(std::span<const Certificate> certificates);

}  // namespace identity
