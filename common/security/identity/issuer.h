#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/base/time.h"
#include "common/security/identity/keys.h"

namespace identity {

/// The validity period of a certificate.
struct Validity {
    base::TimestampMs from = 0;
    int32_t days = 0;
};

/// Creates a cluster's certificate authority, with a P-256 key.
Identity make_authority(const std::string& common_name, const Validity&);

struct Holder {
    std::string common_name;
    std::vector<std::string> hosts;  // host names and addresses; empty for a client
};
/// Creates a P-256 key and a certificate signed by `authority`. It is valid for both servers and
/// clients, as a node is both. Fails with kInvalidArgument if a name is not allowed in a
/// certificate.
base::Result<Identity> issue(const Identity& authority, const Holder&, const Validity&);

}  // namespace identity
