#pragma once
#include <openssl/types.h>

#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace identity {

/// Distinguishes node certificates from client certificates, which the same authority may sign. See
/// docs/decisions/0033-a-node-proves-more-than-a-name.md.
struct NodeCriteria {
    using Names = std::set<std::string, std::less<>>;
    /// controller.listener.node.identities. If not empty, the other criteria are ignored.
    Names identities;
    Names super_users;
    Names hosts;  // the hosts of the cluster's controller listeners
    /// Whether nodes verify host names, in which case a node's certificate contains its host.
    bool check_names = true;
};

/// Parses subjects, SPIFFE ids and DNS names, separated by semicolons.
NodeCriteria::Names parse_node_identities(std::string_view text);

/// User:ANONYMOUS in super.users applies only to connections without a certificate, even if a
/// mapping rule maps a certificate to that name.
bool is_super_user(const std::string& principal, const NodeCriteria&);

/// Checks that a trusted certificate, which maps to `principal`, belongs to a node of the same
/// cluster as `own`. Fails with kPermissionDenied, which gives the reason and the remedy.
base::Status check_node(const X509& peer, const std::string& principal, const X509& own,
                        const NodeCriteria&);

}  // namespace identity
