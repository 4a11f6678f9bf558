#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "common/base/ids.h"

/// Chooses which replica to move between the log directories of one broker.
namespace replication::dir_plan {

struct Dir {
    std::string path;
    size_t volume = 0;         // equal for directories of one file system
    uint64_t total_bytes = 0;  // 0: unknown
    uint64_t free_bytes = 0;
    uint64_t freeing_bytes = 0;  // moved away lately, and perhaps not in free_bytes yet
    uint64_t reserve_bytes = 0;
    bool failed = false;
    bool cordoned = false;
};

struct Replica {
    base::TopicPartition id;
    size_t dir = 0;
    uint64_t bytes = 0;
    /// Placed by an operator, or moved lately: it leaves only a cordoned directory.
    bool stays = false;
    /// Offline or corrupt, or its last move has failed.
    bool stuck = false;
};

enum class Reason : uint8_t { cordoned, above_limit, uneven };

struct Move {
    base::TopicPartition id;
    size_t from = 0;
    size_t to = 0;
    uint64_t bytes = 0;
    Reason reason = Reason::cordoned;
};

/// Directories are uneven if their usage differs by more than this many percentage points.
inline constexpr int max_gap_percent = 10;
/// Smaller replicas are not moved for space: something else fills the disk then.
inline constexpr uint64_t min_useful_bytes = uint64_t{1} << 20;

/// The next move, if any: empties cordoned directories first, then relieves the fullest file
/// system. No move takes a file system above the limit. Repeated calls come to rest: each move
/// empties a cordoned directory, or else lowers the usage above the limit, or else brings two file
/// systems closer without reversing their order.
std::optional<Move> next_move(std::span<const Dir>, std::span<const Replica>,
                              int max_usage_percent);

/// The reason of a move, for the log.
std::string describe(const Move&, std::span<const Dir>, int max_usage_percent);

}  // namespace replication::dir_plan
