#pragma once
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "controller/decisions/decision.h"
#include "kafka/errors.h"
#include "kafka/messages/alter_client_quotas.h"
#include "kafka/messages/alter_user_scram_credentials.h"
#include "kafka/messages/create_acls.h"
#include "kafka/messages/delete_acls.h"

/// Who may log in, what they may do, and how much. All of it needs metadata.version 4 (35). A
/// request that would change more than kMostChanges is refused whole.
namespace controller {

inline constexpr size_t kMostChanges = 10'000;

/// A user whose name comes twice is refused, even if it is for two mechanisms (92). 33: an unknown
/// mechanism. 91: there is no such credential to delete. 93: one that nobody could log in with, or
/// with iterations that are too few or too many. 44: too many changes.
Decision<kafka::AlterUserScramCredentialsResponse> alter_scram_credentials(
    const State&, const kafka::AlterUserScramCredentialsRequest&);

/// Whether the cluster has had its first users. Snapshots of releases before 0.3.0 keep no trace of
/// deleted users, but ACLs show that the cluster has had an administrator.
bool is_past_first_users(const metadata::Image&);

/// Credentials for all mechanisms, unless is_past_first_users().
/// `passwords` are by name; `salt` gives a new one each time.
Records first_users(const State&, const std::map<std::string, std::string>& passwords,
                    const std::function<std::string()>& salt);

/// An ACL that is there already is created once more. 42: one that is invalid. 44: too many
/// changes. 35: see newer_acl_refusal().
Decision<kafka::CreateAclsResponse> create_acls(const State&, const kafka::CreateAclsRequest&);

/// Each filter is told all that it matches. 42: an invalid filter, or too many matches together.
Decision<kafka::DeleteAclsResponse> delete_acls(const State&, const kafka::DeleteAclsRequest&);

/// An entity is changed whole or not at all. 42: one that can't have quotas or comes twice, a quota
/// that it can't have or that comes twice, a value out of range. 44: too many changes.
Decision<kafka::AlterClientQuotasResponse> alter_client_quotas(
    const State&, const kafka::AlterClientQuotasRequest&);

/// Why the cluster can't have any of this yet; nothing if it can.
std::optional<kafka::Error> level_refusal(const metadata::Image&);
/// The same for these ACLs: address ranges and groups need metadata.version 8.
std::optional<kafka::Error> newer_acl_refusal(const metadata::Image&,
                                              const kafka::CreateAclsRequest&);
/// The error for more than kMostChanges.
kafka::Error too_many_changes();

}  // namespace controller
