#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/kafka/errors.h"
#include "common/kafka/messages/alter_client_quotas.h"
#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/create_acls.h"
#include "common/kafka/messages/delete_acls.h"
#include "common/security/rights/acl.h"
#include "common/security/rights/quotas.h"
#include "controller/decisions/decision.h"

/// Decisions on users, ACLs and quotas. Below metadata.version 4 they all fail with
/// `unsupported_version`. A request with more than max_changes changes is rejected as a whole.
namespace controller {

inline constexpr size_t max_changes = 10'000;

/// Errors:
/// - `duplicate_resource`: a user appears twice, even for two different mechanisms.
/// - `unsupported_sasl_mechanism`: the mechanism is unknown.
/// - `resource_not_found`: the credential to delete does not exist.
/// - `unacceptable_credential`: it is unusable, or has too few or too many iterations.
/// - `policy_violation`: too many changes.
Decision<kafka::AlterUserScramCredentialsResponse> alter_scram_credentials(
    const State&, const kafka::AlterUserScramCredentialsRequest&);

/// Whether the cluster has ever had users. Snapshots of releases before 0.3.0 keep no trace of
/// deleted users, but ACLs show that the cluster has had an administrator.
bool is_past_first_users(const metadata::Image&);

/// The initial users' credentials for all mechanisms; empty if is_past_first_users(). `passwords`
/// is keyed by user name; `salt` returns a fresh salt on each call.
Records first_users(const State&, const std::map<std::string, std::string>& passwords,
                    const std::function<std::string()>& salt);

/// Creating an existing ACL succeeds. Fails with `invalid_request` for an invalid ACL,
/// `policy_violation` for too many changes, and `unsupported_version` as in newer_acl_refusal().
Decision<kafka::CreateAclsResponse> create_acls(const State&, const kafka::CreateAclsRequest&);

/// Each filter's result lists every ACL that it matches. Fails with `invalid_request` for an
/// invalid filter, or for too many matches in total.
Decision<kafka::DeleteAclsResponse> delete_acls(const State&, const kafka::DeleteAclsRequest&);

/// Each entity is altered atomically. Fails with `invalid_request` for an invalid or duplicate
/// entity, an inapplicable or duplicate quota, or a value out of range, and with `policy_violation`
/// for too many changes.
Decision<kafka::AlterClientQuotasResponse> alter_client_quotas(
    const State&, const kafka::AlterClientQuotasRequest&);

/// Does not validate the ACL.
rights::Acl acl_to_create(const kafka::CreateAclsRequest::AclCreation&);
kafka::Outcome<rights::QuotaEntity> quota_entity_of(const std::vector<kafka::QuotaEntityPart>&);

/// The `unsupported_version` error for something that needs a higher metadata.version.
kafka::Error needs_level(const std::string& subject, int16_t level);
/// An error if the cluster's metadata.version does not support users, ACLs and quotas.
std::optional<kafka::Error> level_refusal(const metadata::Image&);
/// The same for the ACLs in a request: address ranges and groups need metadata.version 8.
std::optional<kafka::Error> newer_acl_refusal(const metadata::Image&,
                                              const kafka::CreateAclsRequest&);
/// The error for more than max_changes.
kafka::Error too_many_changes();

}  // namespace controller
