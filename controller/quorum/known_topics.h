#pragma once
#include "absl/container/flat_hash_set.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "controller/quorum/log_store.h"

namespace quorum {

/// The topics that a member's disk has ever heard of, as far as its log and snapshot go back,
/// deleted ones among them; committed or not. Whatever is kept of one of them is of this cluster.
/// kFailedPrecondition if the log has a feature level or a record that this version of Moldau does
/// not support: so the node stops before it campaigns.
base::Result<absl::flat_hash_set<base::TopicId>> known_topics(const LogStore::Opened&);

}  // namespace quorum
