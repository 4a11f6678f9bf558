#pragma once
#include <vector>

#include "base/status.h"
#include "cli/client/kafka_client.h"
#include "security/rights/acl.h"

namespace cli {

base::Status create_acls(KafkaClient& client, const std::vector<rights::Acl>& acls);
/// Returns the matching ACLs, sorted by resource. Here and below, the type `any` includes subjects.
base::Result<std::vector<rights::Acl>> find_acls(KafkaClient& client,
                                                 const rights::AclFilter& filter);
/// Returns the removed ACLs.
base::Result<std::vector<rights::Acl>> remove_acls(KafkaClient& client,
                                                   const rights::AclFilter& filter);

}  // namespace cli
