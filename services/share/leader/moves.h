#pragma once
#include <map>

#include "common/base/ids.h"

namespace share {

/// Topic partitions that leave one leader, each with the leader epoch of its successor.
using Moves = std::map<base::TopicPartition, base::LeaderEpoch>;

}  // namespace share
