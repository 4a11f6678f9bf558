#pragma once
#include <string>
#include <vector>

#include "base/status.h"
#include "base/time.h"
#include "security/identity/issuer.h"

namespace cli {

/// The authority of one's own cluster, in files that only their owner may read.
class Authority {
  public:
    /// Of that directory; made, with authority.pem (its key) and ca.pem (for who is to trust it),
    /// if it has none.
    static base::Result<Authority> open(const std::string& directory, base::TimestampMs now);
    static std::string key_path(const std::string& directory) {
        return directory + "/authority.pem";
    }
    static std::string trust_path(const std::string& directory) { return directory + "/ca.pem"; }
    static std::string crl_path(const std::string& directory) { return directory + "/crl.pem"; }

    /// Writes a new key and a certificate for the holder, in place of what is there.
    base::Status certify(const identity::Holder& holder, const std::string& path,
                         base::TimestampMs now) const;
    /// The same if there is none yet, or if half of its time has passed. Whether it did.
    base::Result<bool> keep_certified(const identity::Holder& holder, const std::string& path,
                                      base::TimestampMs now) const;

    /// Adds certificates that it has signed to the revocation list at `path`, which is made if it
    /// is not there. Returns how many are on it then.
    base::Result<size_t> revoke(const std::vector<identity::Certificate>&, const std::string& path,
                                base::TimestampMs now) const;

  private:
    explicit Authority(identity::Identity self) : self_(std::move(self)) {}

    identity::Identity self_;
};

/// The key of a PEM file with its certificates, its own first, while that is valid.
base::Result<identity::Identity> read_identity_file(const std::string& path, base::TimestampMs now);

}  // namespace cli
