#pragma once
#include <openssl/types.h>

#include "common/base/status.h"

namespace identity {

/// Checks that the certificate `after` may replace `before`. It must keep the subject and all
/// alternative names, unless ssl.allow.dn.changes or ssl.allow.san.changes is set.
base::Status check_renewal(const X509& before, const X509& after, bool subject_may_change,
                           bool alternative_names_may_change);

}  // namespace identity
