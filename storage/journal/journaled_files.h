#pragma once
#include <atomic>
#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "common/io/disk.h"

namespace storage::journal {

/// The files that a write-back must make durable. If they are few, syncing each disturbs the disk
/// less than a syncfs, which writes all of its dirty data at once. Does not keep the files open.
class JournaledFiles {
  public:
    using Files = std::vector<std::shared_ptr<io::File>>;
    static constexpr size_t max_files = 64;

    void add(const std::shared_ptr<io::File>&);
    /// Nullopt if a syncfs is needed: there are too many files, or one might not report its errors
    /// because it was destroyed with unsynced writes or is no SegmentFile.
    std::optional<Files> to_sync_each() const;

  private:
    struct Known {
        std::weak_ptr<io::File> file;
        std::shared_ptr<const std::atomic<bool>> ended_synced;  // see SegmentFile
    };
    std::vector<Known> files_;
    bool needs_syncfs_ = false;
};

}  // namespace storage::journal
