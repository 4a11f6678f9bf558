#pragma once
#include <string>

#include "common/base/ids.h"

/// The ids that all nodes of a restore derive alike.
namespace metadata {

/// `identity` has everything that the nodes must agree on.
std::string restored_cluster_id(const std::string& identity);
/// Returns the id of a restored broker's first log directory. A broker with another one was not
/// restored, so its empty logs win no election.
base::Uuid restored_log_dir_id(const std::string& cluster_id, base::BrokerId);

}  // namespace metadata
