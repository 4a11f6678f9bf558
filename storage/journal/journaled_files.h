#pragma once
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
    /// because it is closed or no SegmentFile.
    std::optional<Files> to_sync_each() const;

  private:
    std::vector<std::weak_ptr<io::File>> files_;
    bool has_too_many_ = false;
};

}  // namespace storage::journal
