#pragma once
#include <string>

#include "broker/console/session.h"

/// ACLs are JSON objects with `principal`, `host`, `permission`, `operation`, `resource_type`,
/// `resource` and `pattern_type`, spelled as in kafka-acls.
namespace broker::console {

/// Lists the first 500 matching ACLs, ordered by principal; `total` counts all matches. `find` is a
/// case-insensitive substring of the principal or the resource.
void list_acls(const Session&, const Query&, Reply);
void create_acl(const Session&, const std::string& posted, Reply);
/// Deletes exactly that ACL: no field is a filter.
void delete_acl(const Session&, const std::string& posted, Reply);

}  // namespace broker::console
