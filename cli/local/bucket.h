#pragma once
#include <string>
#include <vector>

#include "common/base/status.h"

/// The bucket of a local cluster is the folder `bucket` in its directory, and `bucket.key` there is
/// its key.
namespace cli::local {

base::Status create_bucket(const std::string& cluster_path);
/// The brokers' options, as KEY=VALUE; none unless the cluster has a bucket.
std::vector<std::string> bucket_options(const std::string& cluster_path);

}  // namespace cli::local
