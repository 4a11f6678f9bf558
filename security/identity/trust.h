#pragma once
#include <openssl/types.h>

#include <memory>
#include <span>
#include <vector>

#include "base/status.h"
#include "base/time.h"
#include "security/identity/keys.h"
#include "security/identity/revocation.h"

namespace identity {

/// Verifies certificates outside of a TLS handshake. Immutable; from any thread.
class Trust {
  public:
    /// `revoked` may be null.
    explicit Trust(std::span<const Certificate> authorities,
                   std::shared_ptr<const RevocationList> revoked = nullptr);

    /// The path from the first of `chain`, by way of the others, to a trusted certificate.
    /// kUnauthenticated: there is none, or one on it is revoked or not valid at `now`.
    base::Result<std::vector<Certificate>> verify(std::span<const Certificate> chain,
                                                  base::TimestampMs now) const;

  private:
    std::shared_ptr<X509_STORE> store_;
    std::shared_ptr<const RevocationList> revoked_;
};

}  // namespace identity
