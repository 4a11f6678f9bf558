#pragma once
#include <openssl/types.h>

#include <memory>
#include <span>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/keys.h"
#include "common/security/identity/revocation.h"

namespace identity {

/// Verifies certificates outside a TLS handshake. Immutable and thread-safe.
class Trust {
  public:
    /// `revoked` may be null.
    explicit Trust(std::span<const Certificate> authorities,
                   std::shared_ptr<const RevocationList> revoked = nullptr);

    /// Returns the path from the first certificate of `chain`, through the others, to a trusted
    /// one. Fails with kUnauthenticated if there is none, or if a certificate on it is revoked or
    /// not valid at `now`.
    base::Result<std::vector<Certificate>> verify(std::span<const Certificate> chain,
                                                  base::TimestampMs now) const;

  private:
    std::shared_ptr<X509_STORE> store_;
    std::shared_ptr<const RevocationList> revoked_;
};

}  // namespace identity
