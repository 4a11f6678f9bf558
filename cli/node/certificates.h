#pragma once
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/issuer.h"

namespace cli {

/// A cluster's private certificate authority, stored in files that only their owner can read.
class Authority {
  public:
    /// Opens the authority in `directory`. If there is none, creates authority.pem (its key) and
    /// ca.pem (the certificate to trust).
    static base::Result<Authority> open(const std::string& directory, base::TimestampMs now);
    static std::string key_path(const std::string& directory) {
        return directory + "/authority.pem";
    }
    static std::string trust_path(const std::string& directory) { return directory + "/ca.pem"; }
    static std::string crl_path(const std::string& directory) { return directory + "/crl.pem"; }

    /// Writes a new key and certificate for the holder, replacing any existing file.
    base::Status certify(const identity::Holder& holder, const std::string& path,
                         base::TimestampMs now) const;
    /// Calls certify() if the certificate is missing or past half its lifetime. Returns whether it
    /// did.
    base::Result<bool> ensure_certified(const identity::Holder& holder, const std::string& path,
                                        base::TimestampMs now) const;

    /// Adds certificates signed by this authority to the revocation list at `path`, creating the
    /// list if needed. Returns the number of entries in the list.
    base::Result<size_t> revoke(const std::vector<identity::Certificate>&, const std::string& path,
                                base::TimestampMs now) const;

  private:
    explicit Authority(identity::Identity self) : self_(std::move(self)) {}

    identity::Identity self_;
};

/// Reads a key and its certificate chain, leaf first, from a PEM file. Fails unless the leaf is
/// valid at `now`.
base::Result<identity::Identity> read_identity_file(const std::string& path, base::TimestampMs now);

}  // namespace cli
