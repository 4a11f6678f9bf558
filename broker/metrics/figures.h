#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "broker/shard/bucket_figures.h"
#include "broker/shard/counters.h"
#include "broker/shard/link_figures.h"
#include "common/base/histogram.h"
#include "common/base/ids.h"
#include "common/io/turns.h"
#include "common/kafka/findings.h"
#include "common/kafka/group_type.h"
#include "common/kafka/messages/balance.h"
#include "services/share/leader/stats.h"

namespace controller {
class Service;
}

namespace broker {
struct Local;
struct Services;
}  // namespace broker

/// What the threads of a node tell when somebody asks for metrics: each what is its own.
namespace broker::metrics {

struct PartitionFigures {
    base::TopicPartition id;
    bool usable = true;  // opened, in a log directory that takes writes
    base::Offset start = 0;
    base::Offset end = 0;
    base::Offset high_watermark = 0;
    int64_t last_stable_offset_lag = 0;  // of the high watermark
    base::Offset open_transaction = -1;  // where the oldest began; -1: none is open
    uint64_t bytes = 0;
    std::optional<int64_t> tier_bytes = {};  // only from the leader of a tiered partition
};

/// Where a consumer group stands in a partition.
struct Position {
    std::string group;
    std::string topic;
    base::PartitionIndex partition = 0;
    base::Offset offset = 0;
};

/// Of the transactions that a shard coordinates.
struct TransactionFigures {
    size_t ids = 0;
    size_t open = 0;
    int64_t overdue_ms = 0;
    uint64_t timed_out = 0;
    uint64_t refused_ids = 0;
    double used = 0;  // of the room for ids, in the fullest partition
};

struct GroupFigures {
    size_t members = 0;
    bool is_rebalancing = false;
};

/// By the names of type and state, which are literals.
using GroupCounts = std::map<std::pair<std::string_view, std::string_view>, size_t>;

struct ShardFigures {
    Counters counters;
    double cpu_seconds = 0;
    io::TurnTime longest_turn;
    base::Histogram syncs_us{3};
    std::vector<PartitionFigures> partitions;
    std::map<base::BrokerId, int64_t> follower_lag;  // records, the most of any partition led here
    /// Of the groups that this shard coordinates. Clients choose their names, so only so many are
    /// told.
    static constexpr size_t most_groups = 2'000, most_positions = 20'000;
    std::map<std::string, GroupFigures> groups;
    std::vector<Position> positions;
    size_t left_out = 0;  // groups and positions beyond
    GroupCounts group_counts;
    std::array<uint64_t, kafka::group_type_names.size()> rebalances = {};  // completed, by type
    TransactionFigures transactions;
    share::LeaderStats shares;
    LinkFiguresByName links;
    BucketFigures bucket;
};

/// Of this node's part in the controllers' quorum.
struct QuorumFigures {
    int64_t term = 0;
    int32_t leader = -1;
    int32_t vote = -1;
    int64_t high_watermark = 0;
    int64_t log_end = 0;
    std::optional<kafka::Symptoms> symptoms = {};      // only on the active controller
    std::optional<kafka::BalanceStatus> balance = {};  // only on the active controller
    double longest_turn_cpu_seconds = 0;
};

/// The disk of a log directory.
struct DiskFigures {
    std::string log_dir;
    uint64_t free_bytes = 0;
    uint64_t total_bytes = 0;
};
using DisksFigures = std::vector<DiskFigures>;

/// Shared, as it may be large, and is kept for as long as its shard hangs.
using ShardFiguresPtr = std::shared_ptr<const ShardFigures>;
using Figures = std::variant<ShardFiguresPtr, QuorumFigures, DisksFigures>;

/// On the shard of `local`.
ShardFiguresPtr look_at(const Services&, const Local& local);
/// On its home shard.
QuorumFigures look_at(const controller::Service&);
/// Blocks. A disk that says nothing is left out.
DisksFigures look_at(const std::vector<std::string>& log_dirs);

}  // namespace broker::metrics
