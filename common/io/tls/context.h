#pragma once
#include <openssl/types.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/security/identity/keys.h"
#include "common/security/identity/revocation.h"

namespace io::tls {

/// ssl.client.auth: whether clients present a certificate.
enum class ClientAuth : uint8_t { none, requested, required };

/// A revocation list that is replaced while connections are open; never null once in use.
using Revocations = std::atomic<std::shared_ptr<const identity::RevocationList>>;

struct Config {
    const identity::Identity* identity = nullptr;  // required for a server
    std::vector<identity::Certificate> trusted;    // empty: the system's trust store
    ClientAuth client_auth = ClientAuth::none;
    /// ssl.enabled.protocols: "TLSv1.2", "TLSv1.3".
    std::vector<std::string> protocols = {"TLSv1.2", "TLSv1.3"};
    /// ssl.cipher.suites, by their Java and RFC names; empty: OpenSSL's defaults.
    std::vector<std::string> cipher_suites;
    /// Whether a client verifies the server's host name (ssl.endpoint.identification.algorithm).
    bool check_names = true;
    /// Whether a server accepts HTTP/2 by ALPN.
    bool serves_http2 = false;
    /// A server rejects and disconnects clients with these certificates. May be null.
    std::shared_ptr<const Revocations> revocations = nullptr;
};

/// The configuration for new connections. Open connections keep theirs, so keys can be renewed.
class Context {
  public:
    /// Fails with kInvalidArgument, which names the invalid setting.
    static base::Result<std::shared_ptr<const Context>> make(const Config&);

    SSL_CTX* get() const { return context_.get(); }
    bool checks_names() const { return check_names_; }
    const std::shared_ptr<const Revocations>& revocations() const { return revocations_; }

  private:
    struct Free {
        void operator()(SSL_CTX*) const;
    };
    Context(SSL_CTX* context, const Config& config)
        : context_(context), check_names_(config.check_names), revocations_(config.revocations) {}

    std::unique_ptr<SSL_CTX, Free> context_;
    bool check_names_;
    std::shared_ptr<const Revocations> revocations_;
};

}  // namespace io::tls
