#pragma once
#include <string>

#include "broker/console/session.h"

/// ACLs as JSON objects with `principal`, `host`, `permission`, `operation`, `resource_type`,
/// `resource` and `pattern_type`, in the words of kafka-acls.
namespace broker::console {

/// Ordered by principal. `find`: a part of the principal or the resource, in any letter case.
/// `total` counts all that match, of which the first 500 are listed.
void list_acls(const Session&, const Query&, Reply);
void create_acl(const Session&, const std::string& posted, Reply);
/// Deletes exactly that ACL: no field is a filter.
void delete_acl(const Session&, const std::string& posted, Reply);

}  // namespace broker::console
