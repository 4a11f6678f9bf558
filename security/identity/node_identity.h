#pragma once
#include <openssl/types.h>

#include <set>
#include <string>
#include <string_view>

#include "base/status.h"

namespace identity {

/// What distinguishes the certificates of nodes from those of clients, which one authority may
/// sign alike. See docs/decisions/0033-a-node-proves-more-than-a-name.md.
struct NodeCriteria {
    using Names = std::set<std::string, std::less<>>;
    /// controller.listener.node.identities. If there are any, nothing else counts.
    Names identities;
    Names super_users;
    Names hosts;  // of the cluster's controller listeners
    /// Whether nodes check each other's host names, so that a node's certificate has its own.
    bool check_names = true;
};

/// Subjects, SPIFFE ids and DNS names, separated by semicolons.
NodeCriteria::Names parse_node_identities(std::string_view text);

/// User:ANONYMOUS in super.users is for connections without a certificate, whatever a mapping rule
/// makes of one.
bool is_super_user(const std::string& principal, const NodeCriteria&);

/// Whether a trusted certificate, which maps to `principal`, is that of a node of the same cluster
/// as `own`. kPermissionDenied says why not, and what to set if it should be.
base::Status check_node(const X509& shown, const std::string& principal, const X509& own,
                        const NodeCriteria&);

}  // namespace identity
