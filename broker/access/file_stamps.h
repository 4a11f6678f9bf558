#pragma once
#include <string>
#include <vector>

namespace broker {

/// A string that changes whenever one of the files does. Follows symlinks, which Kubernetes volumes
/// use.
std::string stamps_of(const std::vector<std::string>& files);

}  // namespace broker
