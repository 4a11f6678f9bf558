#pragma once
#include <string>

#include "common/metadata/link.h"
#include "common/metadata/records.h"

// The records of cluster links. Heavy (Protobuf): include it in .cc files only.
namespace metadata {

/// Creates or replaces the link. Its rights stay as they are.
v1::Record link_record(const Link&);
v1::Record remove_link_record(const std::string& name);
/// Adds the ACL to the link's rights, or removes it from them. The ACL itself does not change.
v1::Record link_acl_record(const std::string& link, const rights::Acl&, bool owned);
v1::Record link_quota_record(const std::string& link, rights::Quota, const rights::QuotaEntity&,
                             bool owned);
/// Both replace what the topic or partition has.
v1::Record copy_record(const base::TopicId&, const Copy&);
v1::Record copied_partition_record(const base::TopicId&, base::PartitionIndex,
                                   const CopiedPartition&);

/// Whether the record has a state, failure, ACL or quota that only a newer release knows.
bool has_unknown_link_value(const v1::Record&);

}  // namespace metadata
