#pragma once
#include <map>
#include <optional>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/image.h"
#include "replication/partitions.h"

namespace broker {

struct DiskSpace {
    uint64_t total_bytes = 0;  // as in df: without the blocks that are reserved for root
    uint64_t free_bytes = 0;
};

/// By log directory; nullopt if it is fenced, or its disk can't be read.
using DiskSpaces = std::vector<std::optional<DiskSpace>>;
/// Blocks.
DiskSpaces disk_spaces(const replication::Partitions&);

/// Chooses the deleted topics to erase while one disk is short of space. Pure.
class SpaceShortage {
  public:
    /// The space of an erased topic is freed in steps, which take up to 30 s
    /// (common/io/removed_files.h).
    static constexpr base::InstantMs freeing_ms = 40'000;

    struct Stored {
        base::TopicId topic;
        uint64_t bytes = 0;
    };

    /// `deleted` is ordered oldest first. A topic that has vanished from it since an earlier call
    /// counts as free space for `freeing_ms`.
    std::vector<base::TopicId> topics_to_erase(uint64_t missing_bytes,
                                               const std::vector<Stored>& deleted,
                                               base::InstantMs now);

  private:
    struct Seen {
        uint64_t bytes = 0;
        base::InstantMs at = 0;
    };
    std::map<base::TopicId, Seen> seen_;
};

/// Watches the space that deleted topics take in a broker's log directories.
class DeletedSpace {
  public:
    explicit DeletedSpace(const replication::Partitions& partitions) : partitions_(partitions) {}

    /// The deleted topics that must be erased, the oldest first, to free `min_free_percent` of each
    /// log directory's disk beyond its reserve. Blocks.
    std::vector<base::TopicId> topics_to_erase(const metadata::Image&, const DiskSpaces&,
                                               int64_t min_free_percent, base::InstantMs now);

  private:
    const replication::Partitions& partitions_;
    std::map<size_t, SpaceShortage> shortages_;  // by log directory
};

}  // namespace broker
