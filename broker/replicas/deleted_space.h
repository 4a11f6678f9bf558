#pragma once
#include <vector>

#include "metadata/image.h"
#include "replication/partitions.h"

namespace broker {

/// The deleted topics that must be erased, the oldest first, to free `min_free_percent` of each log
/// directory's disk beyond its reserve. Blocks.
std::vector<base::TopicId> topics_to_erase(const metadata::Image&, const replication::Partitions&,
                                           int64_t min_free_percent);

}  // namespace broker
