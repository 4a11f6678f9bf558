#pragma once
#include <string>
#include <vector>

namespace broker {

/// What changes whenever the files do, also where they are links, as in Kubernetes' volumes.
std::string stamps_of(const std::vector<std::string>& files);

}  // namespace broker
