// Moves the start of a log, and makes it durable away from the shard.
#include <algorithm>

#include "storage/partition_log.h"

namespace storage {

base::Status StartSync::run() const {
    if (!directory_.empty()) RETURN_IF_ERROR(disk_->sync_directory(directory_));
    // A store must not be used after any error, even one that says that the disk is full.
    const base::Status synced = store_->write({}, Store::Durability::synced);
    return synced.ok() ? synced : base::unavailable(base::message(synced));
}

base::Status PartitionLog::advance_start(base::Offset offset) {
    return move_start(offset, Store::Durability::synced);
}

/// synced() counts the records below the start, so they must be on disk unless the start is.
base::Status PartitionLog::advance_start_unsynced(base::Offset offset) {
    return move_start(offset,
                      offset <= synced() ? Store::Durability::buffered : Store::Durability::synced);
}

base::Status PartitionLog::move_start(base::Offset offset, Store::Durability durability) {
    RETURN_IF_ERROR(health_);
    if (offset > end()) {
        return base::invalid("start " + std::to_string(offset) + " past the end " +
                             std::to_string(end()));
    }
    if (offset <= start_) return base::ok();
    start_ = offset;
    start_reason_ = Retention::deleted;
    lineage_.cut_front(start_);
    RETURN_IF_ERROR(store_checkpoint({}, durability));
    if (durability == Store::Durability::synced) synced_start_ = start_;
    return base::ok();
}

base::Offset PartitionLog::removable() const {
    return removable_.truncations == truncations_ ? removable_.below : 0;
}

/// Recovery knows the producers of removed segments only from the snapshot at the beginning of the
/// next segment, and uses none past the recovery point.
base::Offset PartitionLog::removable_after_sync() const {
    if (segments_.size() < 2 || segments_.outline(0).end > start_) return 0;
    const base::Offset limit = std::min(start_, mark_.offset);
    if (limit < segments_.outline(0).end) return 0;
    const base::Offset base = segments_.outline(segments_.index_of(limit)).base;
    return snapshot_files_.is_writing(base) ? 0 : base;
}

std::optional<StartSync> PartitionLog::take_start_sync() {
    if (!health_.ok()) return std::nullopt;
    StartSync sync;
    sync.removable_ = removable_after_sync();
    const bool frees_segments = sync.removable_ > removable();
    if (!frees_segments && synced_start_ == start_) return std::nullopt;
    if (frees_segments) {
        // The stored recovery point may be older than `mark_`.
        if (!store_checkpoint({}, Store::Durability::buffered).ok()) return std::nullopt;
        sync.directory_ = place_.directory;
    }
    sync.disk_ = place_.disk;
    sync.store_ = place_.store;
    sync.start_ = start_;
    sync.truncations_ = truncations_;
    return sync;
}

void PartitionLog::start_synced(const StartSync& sync, const base::Status& outcome) {
    if (absl::IsUnavailable(outcome)) distrust(outcome).IgnoreError();
    if (!outcome.ok() || sync.truncations_ != truncations_) return;
    synced_start_ = std::max(synced_start_, sync.start_);
    removable_ = {std::max(removable(), sync.removable_), truncations_};
}

}  // namespace storage
