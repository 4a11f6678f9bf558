#pragma once
#include <optional>
#include <string>
#include <vector>

namespace broker {

/// Who a connection belongs to.
struct Who {
    std::string principal = "User:ANONYMOUS";
    /// "Group:name" principals, from the token of an OAUTHBEARER log-in.
    std::vector<std::string> groups;
    /// By a delegation token, which may not make others.
    bool by_token = false;
    /// By SASL, or a certificate of its own: who is told a secret has to be known.
    bool known = false;
    /// Another broker of the cluster, which has decided on what its client may do.
    bool node = false;
};

}  // namespace broker
