#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "services/backup/catalog.h"

namespace backup {

/// One topic of the next backup. Its index is in memory only while its partitions are copied, and
/// only those that are being copied are parsed. Thread-safe.
class TopicDraft {
  public:
    using Upload = std::function<base::Result<Object>(base::Bytes)>;

    /// Continues that topic of the previous backup.
    void inherit(const Manifest::Topic& parent) { entry_ = parent; }
    /// Call before each attempt.
    void begin(int32_t partitions);
    /// The copy of a partition, for one thread to change until it calls finish(). If the index
    /// can't be read, all are empty.
    base::Result<Partition*> open(Objects&, base::PartitionIndex);
    /// After the last partition, writes the index unless it is unchanged.
    base::Status finish(base::PartitionIndex, int64_t backup_id, const Upload&);

    // Once all partitions are finished.
    const Manifest::Topic& entry() const { return entry_; }
    /// The objects that were written for this backup.
    const std::vector<std::string>& new_names() const { return new_names_; }

  private:
    struct Index {
        std::vector<std::string> partitions;  // serialized
        std::map<base::PartitionIndex, Partition> open;
        bool has_changed = false;
    };

    base::Status load(Objects&);
    void count(const Partition&, int64_t backup_id);
    void add_if_new(const Object&, std::string_view new_prefix);

    std::mutex mutex_;
    Manifest::Topic entry_;  // names its index as that was written last
    std::optional<Index> index_;
    int32_t partitions_ = 0;
    int32_t unfinished_ = 0;
    std::vector<std::string> new_names_;
};

}  // namespace backup
