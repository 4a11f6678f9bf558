#include "storage/cleaner/swap.h"

#include "common/base/check.h"

namespace storage::cleaner {

/// Each step is durable before the next begins. One rename commits the copy. The other sources are
/// removed after that, if necessary by recovery, which finds them through a row. They are removed
/// oldest first, as the log start may move meanwhile: recovery treats the segment that holds it as
/// the first, and must find all that follow.
base::Status Swap::run() {
    const std::lock_guard running(guard_->running);
    if (guard_->log_closed) return absl::CancelledError("the log is closed");
    // A source is removed only if the copy covers its offsets.
    for (const base::Offset base : merged_) {
        CHECK(copy_.segment->base() < base && base < copy_.segment->end())
            << directory_ << ": segment " << base << " is not part of its compacted copy";
    }
    RETURN_IF_ERROR(store_->write({}, Store::Durability::synced));
    // The old file's index must never be found beside the new file.
    RETURN_IF_ERROR(remove_index(*disk_, directory_, copy_.segment->base()));
    RETURN_IF_ERROR(disk_->sync_directory(directory_));
    RETURN_IF_ERROR(copy_.segment->take_place());
    RETURN_IF_ERROR(disk_->sync_directory(directory_));
    for (const base::Offset base : merged_) {
        RETURN_IF_ERROR(remove_segment(*disk_, directory_, base));
        RETURN_IF_ERROR(disk_->sync_directory(directory_));
    }
    // If the index can't be written, the next start rebuilds it from the segment.
    const auto index = copy_.segment->save_index();
    return index.ok() ? (*index)->sync() : base::ok();
}

}  // namespace storage::cleaner
