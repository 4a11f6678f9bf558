#pragma once
#include <openssl/types.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/status.h"
#include "security/identity/keys.h"
#include "security/identity/revocation.h"

namespace io::tls {

/// ssl.client.auth: whether a client shows a certificate.
enum class ClientAuth : uint8_t { none, requested, required };

/// A revocation list that is replaced while connections are open; never null once in use.
using Revocations = std::atomic<std::shared_ptr<const identity::RevocationList>>;

struct Config {
    const identity::Identity* identity = nullptr;  // a server needs one
    std::vector<identity::Certificate> trusted;    // none: those that the system trusts
    ClientAuth client_auth = ClientAuth::none;
    /// ssl.enabled.protocols: "TLSv1.2", "TLSv1.3".
    std::vector<std::string> protocols = {"TLSv1.2", "TLSv1.3"};
    /// ssl.cipher.suites, by the names that Java and the RFCs have; none: OpenSSL's choice.
    std::vector<std::string> cipher_suites;
    /// Whether a client looks for the server's name in its certificate
    /// (ssl.endpoint.identification.algorithm).
    bool check_names = true;
    /// A server refuses clients with these certificates, and disconnects them. Null: none.
    std::shared_ptr<const Revocations> revocations = nullptr;
};

/// What connections begin with. Those that have begun keep theirs, so that keys can be renewed.
class Context {
  public:
    /// kInvalidArgument names the setting that can't be right.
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
