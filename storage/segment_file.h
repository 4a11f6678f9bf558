#pragma once
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "common/io/disk_view.h"

namespace storage {

/// A file that both its log and the journal sync. A disk reports a failed write only to one sync,
/// so this reports it to all concurrent and later ones as well.
class SegmentFile final : public io::FileView {
  public:
    using FileView::FileView;

    base::Status sync() override {
        const std::lock_guard lock(mutex_);
        if (!absl::IsUnavailable(last_sync_)) last_sync_ = FileView::sync();
        return last_sync_;
    }

  private:
    std::mutex mutex_;
    base::Status last_sync_;
};

inline base::Result<std::shared_ptr<io::File>> open_segment_file(io::Disk& disk,
                                                                 const std::string& path,
                                                                 io::Open how) {
    ASSIGN_OR_RETURN(auto file, disk.open(path, how));
    return std::make_shared<SegmentFile>(std::move(file));
}

}  // namespace storage
