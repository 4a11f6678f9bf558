#include "common/security/identity/node_identity.h"

#include <openssl/x509.h>

#include <algorithm>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "common/base/text_file.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/key_formats.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

/// The names that identify the holder uniquely. A subject without a common name does not: an
/// authority may give the same subject, or an empty one, to all certificates.
std::vector<std::string> holder_names(const X509& certificate) {
    std::vector<std::string> out = alternative_names_of(certificate).dns;
    if (auto id = spiffe_id_of(certificate)) out.push_back(*std::move(id));
    if (!common_name_of(certificate).empty()) out.push_back(subject_of(certificate));
    return out;
}

std::string subject_without_common_name(const X509& certificate) {
    const Owned<X509_NAME, X509_NAME_free> name(X509_NAME_dup(X509_get_subject_name(&certificate)));
    const int at = X509_NAME_get_index_by_NID(name.get(), NID_commonName, -1);
    X509_NAME_ENTRY_free(X509_NAME_delete_entry(name.get(), at));
    return to_text(*name);
}

/// A wildcard counts only if this node has it too: a company may use one on all of its machines.
bool is_for_cluster_host(const X509& peer, const X509& own, const NodeCriteria& criteria) {
    const auto own_hosts = hosts_of(own);
    return std::ranges::any_of(criteria.hosts, [&](const std::string& host) {
        const auto name = name_matching(peer, host);
        return name && (name->find('*') == name->npos || std::ranges::count(own_hosts, *name) > 0);
    });
}

/// Requires that both certificates have the same subject.
bool has_same_holder(const X509& peer, const X509& own, const NodeCriteria& criteria) {
    if (X509_cmp(&peer, &own) == 0) return true;
    if (const auto id = spiffe_id_of(own)) return id == spiffe_id_of(peer);
    const bool named = !common_name_of(own).empty();
    if (named && !criteria.check_names) return true;
    const AlternativeNames names = alternative_names_of(own);
    return names == alternative_names_of(peer) && (named || names != AlternativeNames());
}

/// Whether the principal identifies only this holder, rather than being a name that a mapping rule
/// also gives to other certificates.
bool principal_names_holder(const X509& peer, const std::string& principal, const X509& own) {
    const std::string name = principal.substr(principal.find(':') + 1);
    if (std::ranges::count(holder_names(peer), name) > 0) return true;
    return !name.empty() && absl::EqualsIgnoreCase(name, common_name_of(peer)) &&
           subject_without_common_name(peer) == subject_without_common_name(own);
}

bool lacks_hosts(const X509& peer, const X509& own, const NodeCriteria& criteria) {
    return criteria.check_names && hosts_of(peer).empty() && !hosts_of(own).empty();
}

}  // namespace

NodeCriteria::Names parse_node_identities(std::string_view text) {
    NodeCriteria::Names out;
    const std::vector<std::string> parts = absl::StrSplit(std::string(text), ';');
    for (const std::string& part : parts)
        if (const auto name = base::trimmed(part); !name.empty()) out.emplace(name);
    return out;
}

bool is_super_user(const std::string& principal, const NodeCriteria& criteria) {
    return principal != "User:ANONYMOUS" && criteria.super_users.contains(principal);
}

base::Status check_node(const X509& peer, const std::string& principal, const X509& own,
                        const NodeCriteria& criteria) {
    const auto not_a_node = [&principal](const std::string& reason) {
        return absl::PermissionDeniedError(principal + " is no node of this cluster: " + reason);
    };
    if (!criteria.identities.empty()) {
        for (const std::string& name : holder_names(peer))
            if (criteria.identities.contains(name)) return base::ok();
        return not_a_node(
            "controller.listener.node.identities has neither its subject (with a common name), "
            "its SPIFFE id nor one of its DNS names");
    }
    const bool super_user = is_super_user(principal, criteria);
    const bool same_subject = subject_of(peer) == subject_of(own);
    if (!super_user && !same_subject)
        return not_a_node("add it to super.users of all nodes if it shall be one");
    if (const auto serves = check_usage(peer, Role::server); !serves.ok())
        return not_a_node(base::message(serves));
    if (is_for_cluster_host(peer, own, criteria)) return base::ok();
    if (same_subject && has_same_holder(peer, own, criteria)) return base::ok();
    if (super_user && principal_names_holder(peer, principal, own) &&
        !lacks_hosts(peer, own, criteria))
        return base::ok();
    return not_a_node(
        "its certificate is not for the host of a node, and a client could have the same name. If "
        "it is a node, list all nodes in controller.listener.node.identities");
}

}  // namespace identity
