#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"
#include "common/security/identity/keys.h"
#include "common/security/identity/revocation.h"

namespace identity {

/// The expiry of a certificate or a revocation list.
struct Expiry {
    std::string_view kind;  // "own", "chain", "trusted" or "crl"
    std::string subject;    // for a CRL, its issuer
    std::string serial;     // empty for a CRL
    base::TimestampMs expires_ms = 0;
    /// When a replacement is due: 30 days before expiry, or in the last fifth of a shorter
    /// lifetime, by which time automatic renewal should have run. For a CRL, the expiry itself.
    base::TimestampMs due_ms = 0;
};

/// The expiries of a key's chain and of the trusted certificates. A trusted certificate is omitted
/// if another has the same subject and key and expires later.
std::vector<Expiry> expiries_of(std::span<const Certificate> chain,
                                std::span<const Certificate> trusted);
std::vector<Expiry> expiries_of(const RevocationList&);

/// Describes the most urgent expiry that is due, and counts the others; empty if none is due.
std::string expiry_warning(std::span<const Expiry>, base::TimestampMs now);

}  // namespace identity
