#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "security/identity/keys.h"
#include "security/identity/revocation.h"

namespace identity {

/// When a certificate or a revocation list ends.
struct Expiry {
    std::string_view kind;  // "own", "chain", "trusted" or "crl"
    std::string subject;    // of a CRL: its issuer
    std::string serial;     // of a CRL: empty
    base::TimestampMs expires_ms = 0;
    /// When it should have been replaced: 30 days earlier, or in the last fifth of a shorter life,
    /// after tools that renew automatically have had their turn. Of a CRL: when it ends.
    base::TimestampMs due_ms = 0;
};

/// Of a key's chain, and of the trusted certificates. A trusted one is left out if its authority
/// is there again, with the same key and a later end.
std::vector<Expiry> expiries_of(std::span<const Certificate> chain,
                                std::span<const Certificate> trusted);
std::vector<Expiry> expiries_of(const RevocationList&);

/// A sentence on the most urgent of those that are due, and how many more are; empty: none is.
std::string expiry_warning(std::span<const Expiry>, base::TimestampMs now);

}  // namespace identity
