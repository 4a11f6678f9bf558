// Decides when the active segment is closed, and begins the next one.
#include <absl/hash/hash.h>

#include <algorithm>
#include <limits>

#include "storage/open_files.h"
#include "storage/partition_log.h"

namespace storage {

namespace {

constexpr uint64_t max_postponed_roll_bytes = uint64_t{1} << 30;

}  // namespace

/// Kafka's rules: by size, by the time between the first record of the segment and this batch, by
/// size of the index, and by offsets that no longer fit an index entry.
bool PartitionLog::must_roll_for(const kafka::BatchView& batch, uint64_t size, uint64_t pending,
                                 bool by_record_time, base::TimestampMs now) const {
    const Segment& s = active();
    const uint64_t held = s.bytes() + pending;
    if (held == 0) return false;
    // A large gap in a copy takes many empty batches, which need no index entries.
    if (batch.last_offset() - s.base() > std::numeric_limits<int32_t>::max() && batch.count() != 0)
        return true;
    // Each segment holds a descriptor until it is synced, which the disk may be too slow for.
    if (held + size <= max_postponed_roll_bytes && OpenFiles::of_process().are_scarce() &&
        mark_.segment < s.base())
        return false;
    if (held + size > config_.segment_bytes) return true;
    const bool timed = by_record_time && s.first_timestamp() >= 0 && batch.max_timestamp() >= 0;
    const int64_t age = timed ? batch.max_timestamp() - s.first_timestamp() : now - s.created_at();
    if (s.bytes() > 0 && age > segment_ms()) return true;
    return s.index_bytes() + SparseIndex::entry_bytes > config_.segment_index_bytes;
}

/// Spread by the segment's place, so that many partitions do not roll at once.
int64_t PartitionLog::segment_ms() const {
    // The active segment is not compacted.
    const int64_t max_ms =
        config_.cleanup_compact
            ? std::min(config_.segment_ms, config_.cleaning.max_compaction_lag_ms)
            : config_.segment_ms;
    if (config_.segment_jitter_ms <= 0) return max_ms;
    const auto spread = absl::HashOf(place_.id, active().base());
    const auto jitter = static_cast<uint64_t>(config_.segment_jitter_ms);
    return std::min(max_ms, config_.segment_ms - static_cast<int64_t>(spread % jitter));
}

base::Status PartitionLog::roll(base::TimestampMs now) {
    if (active().bytes() == 0) return base::ok();
    // Without its row, and with more than one segment, nobody could tell what was synced.
    if (new_) {
        if (auto done = sync_place(); !done.ok()) return distrust_unless_untried(done);
    }
    auto fresh = Segment::create(active().location(), end(), now);
    if (!fresh.ok()) return fence_unless_full(fresh.status());
    // Without its index file the segment is read once more at the next start, that is all.
    if (auto index = active().save_index(); index.ok()) {
        mark_dirty(*index);
    } else if (absl::IsUnavailable(index.status())) {
        return fence(index.status());
    }
    WriteBatch batch;
    segments_.push_back(*std::move(fresh));
    // A log may roll thousands of times between two rounds of maintenance. The segment that was
    // closed by the roll before this one has usually been synced and replicated.
    if (segments_.size() > 2 && may_release_segments()) segments_.pack_now(segments_.size() - 3);
    directory_dirty_ = true;
    put_snapshot(batch, end());
    return store(std::move(batch), Store::Durability::buffered);
}

base::Status PartitionLog::roll_if_old(base::TimestampMs now) {
    // Records may be far older than the file: a segment is not rolled sooner for that.
    const auto since = std::max(active().first_timestamp(), active().created_at());
    if (now - since <= segment_ms()) return base::ok();
    const base::Status rolled = roll(now);
    return absl::IsResourceExhausted(rolled) ? base::ok() : rolled;
}

}  // namespace storage
