#pragma once
#include <openssl/types.h>

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/keys.h"

namespace identity {

/// The certificates that authorities have revoked: the CRLs of one file (RFC 5280, section 5).
/// It only denies: a certificate whose issuer has no CRL here is not revoked, and a CRL past its
/// next update still applies.
class RevocationList {
  public:
    /// One CRL in DER, or any number in PEM. A CRL whose issuer is among `authorities` must carry
    /// its signature. kInvalidArgument names the text.
    static base::Result<RevocationList> parse(const KeyText&,
                                              std::span<const Certificate> authorities);

    bool contains(const X509&) const;
    /// kUnauthenticated names the first certificate of the chain that is revoked.
    base::Status check(std::span<const Certificate> chain) const;

    /// Revoked serial numbers, in the format of serial_of(), by issuer name.
    const std::map<std::string, std::set<std::string>>& serials() const { return serials_; }
    /// The nextUpdate time of each issuer whose CRL has one.
    const std::map<std::string, base::TimestampMs>& next_updates() const { return next_updates_; }
    size_t size() const;

  private:
    void add(X509_CRL&);

    std::map<std::string, std::set<std::string>> serials_;
    std::map<std::string, base::TimestampMs> next_updates_;
};

/// A CRL in PEM, signed by `authority`, that is valid as long as the authority is.
std::string make_crl(const Identity& authority, const std::set<std::string>& serials,
                     base::TimestampMs now);

}  // namespace identity
