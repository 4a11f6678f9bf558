#pragma once
#include "common/base/status.h"
#include "common/io/transport/security.h"

namespace transport {

/// Connects to the cluster's other nodes with `keys`. kFailedPrecondition names a node that accepts
/// the keys in use but not these, and the cause. Nodes that are down, or reject the keys in use as
/// well, don't count. Blocks for at most a few seconds.
base::Status try_keys(const std::shared_ptr<const Security>& in_use, const Keys& keys);

}  // namespace transport
