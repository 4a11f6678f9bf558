#pragma once
#include <vector>

#include "absl/strings/ascii.h"
#include "cli/client/kafka_client.h"
#include "common/base/status.h"
#include "common/security/rights/acl.h"
#include "common/security/rights/authorizer.h"

namespace cli {

/// Accepts "ann", "User:ann" or "Group:analysts".
std::string acl_principal(const std::string& name);
/// Empty if some client can match an ACL with this host.
std::string acl_host_warning(const std::string& host);

/// The lower-case name of an operation, permission, resource type or pattern type.
template <class Enum>
std::string lower_name(Enum value) {
    return absl::AsciiStrToLower(std::string(rights::name(value)));
}

base::Status create_acls(KafkaClient& client, const std::vector<rights::Acl>& acls);
/// Returns the matching ACLs, sorted by resource. Here and below, the type `any` includes subjects.
/// kUnimplemented: the cluster has no authorizer.
base::Result<std::vector<rights::Acl>> find_acls(KafkaClient& client,
                                                 const rights::AclFilter& filter);
/// Returns the removed ACLs.
base::Result<std::vector<rights::Acl>> remove_acls(KafkaClient& client,
                                                   const rights::AclFilter& filter);

/// Removes these ACLs in one request.
base::Status remove_exact_acls(KafkaClient& client, const std::vector<rights::Acl>& acls);

/// Needs DESCRIBE_CONFIGS on the cluster. Nullopt: the broker hides them, as Apache Kafka does.
base::Result<std::optional<rights::Authorizer::Settings>> authorizer_settings(KafkaClient& client);
/// Whether the client's user has this right. Unlike an attempt, it leaves no denial in the audit
/// trail.
base::Result<bool> has_cluster_right(KafkaClient& client, rights::Operation);

}  // namespace cli
