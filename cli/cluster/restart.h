#pragma once
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/describe.h"
#include "common/base/status.h"
#include "common/kafka/messages/metadata.h"

namespace cli {

/// Whether a broker can be stopped without leaving any partition with fewer replicas in sync than
/// acks=all needs.
struct RestartCheck {
    struct Block {
        std::string topic;
        int32_t partition = 0;
        std::vector<int32_t> isr;
        int64_t min_isr = 0;
        bool whole = false;  // all replicas are in sync: no waiting changes it

        /// "orders-3 ISR {1,2} min 2"
        std::string text() const;
    };

    int32_t broker = 0;
    size_t leaders = 0;  // partitions that it leads
    std::vector<Block> blocked_by;
    size_t unreplicated = 0;  // partitions that lie on it alone, and are gone meanwhile in any case
    std::optional<std::string> refusal;  // the controller's reason not to approve the stop

    bool can_restart() const { return blocked_by.empty() && !refusal; }
    /// Of those that block it, none gets another replica in sync.
    bool in_vain() const;
    /// "2 partitions would have too few replicas in sync without broker 1"
    std::string headline() const;
    /// That, and the first of them, a line each.
    std::string why_not() const;
    nlohmann::ordered_json json() const;
};

RestartCheck restart_check(int32_t broker, const kafka::MetadataResponse&, const MinIsr&);
/// The same of the cluster as it is.
base::Result<RestartCheck> restart_check(KafkaClient&, int32_t broker);

}  // namespace cli
