#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"

namespace metadata {

/// A partition that would have too few replicas in sync for acks=all if a broker stopped now.
struct RestartBlock {
    std::string topic;
    base::PartitionIndex partition = 0;
    std::vector<base::BrokerId> isr;
    int min_isr = 1;  // in force: never more than it has replicas
};

/// Whether a broker can be taken down for a while.
struct RestartCheck {
    std::vector<RestartBlock> blocked_by;  // none: it can
    /// Partitions that lie on it alone. They go offline with it, whenever that is.
    int64_t unreplicated = 0;
};

/// By the rule of restart_rule.h, for all partitions.
RestartCheck check_restart(const Image&, const config::Configs& static_configs, base::BrokerId);

}  // namespace metadata
