// What takes records away: truncation, a new beginning, and retention.
#include <algorithm>

#include "common/base/check.h"
#include "spdlog/spdlog.h"
#include "storage/cleaner/reconcile.h"
#include "storage/partition_log.h"

namespace storage {

namespace {

constexpr base::TimestampMs at_once = 0;

/// How many of so many files one call renames or unlinks, which blocks the shard. The next rounds
/// of maintenance do the rest. The share grows with the backlog, so that they keep up with any log.
size_t files_per_call(size_t files) {
    constexpr size_t usual_files = 512;
    return std::min(files, std::max(usual_files, files / 8));
}

}  // namespace

base::Status PartitionLog::truncate_to(base::Offset offset) {
    RETURN_IF_ERROR(health_);
    if (offset >= end()) {
        // An epoch that this replica began and never wrote in is not the leader's to know.
        lineage_.cut_back(end());
        return base::ok();
    }
    if (offset < start_) return restart_at(offset);
    RETURN_IF_ERROR(ready_to_cut());
    RETURN_IF_ERROR(leave_journal());
    size_t segment = 0;
    ASSIGN_OR_RETURN(const SegmentCut cut, cut_place(offset, segment));
    CHECK(cut.end <= offset) << name() << ": truncation at " << offset << " keeps " << cut.end;

    // Were the stored recovery point past the new end after a crash, records would seem lost.
    const bool below_mark = cut.end < mark_.offset;
    // And past the new end the stored high watermark would speak of records that are yet to come.
    const bool below_committed = cut.end < high_watermark_;
    if (below_committed) high_watermark_ = cut.end;
    WriteBatch batch;
    compaction_.truncate(cut.end, batch);
    if (below_mark) set_mark({cut.end, segments_[segment].base(), cut.bytes, cut.newest});
    lineage_.cut_back(cut.end);
    drop_snapshots_past(batch, cut.end);
    if (segment + 1 < segments_.size()) drop_summaries(batch);
    const bool first = below_mark || below_committed;
    if (first) batch.put(checkpoint_key(place_.id), row().serialize());
    if (!batch.empty()) {
        const auto durability = first ? Store::Durability::synced : Store::Durability::buffered;
        RETURN_IF_ERROR(store(std::move(batch), durability));
    }
    stored_row_.clear();
    ++truncations_;
    if (auto done = cut_segments(segment, cut); !done.ok()) return distrust(done);
    if (!in_flight_) set_mark(end_mark());
    if (auto done = restore_producers(end()); !done.ok()) return fence(done);
    // A batch that holds the start goes whole, too.
    return end() < start_ ? begin_anew(start_, std::move(producers_)) : base::ok();
}

/// The batches that stay when everything from `offset` on goes: a batch that holds it goes whole.
base::Result<SegmentCut> PartitionLog::cut_place(base::Offset offset, size_t& segment) const {
    segment = segments_.index_of(offset);
    const Segment& s = segments_[segment];
    if (s.damaged()) return repair_.intact_prefix(s, offset);
    return s.prefix(offset);
}

/// Everything that stays is on disk afterwards, and no crash brings back what went: bytes of an
/// older leader must not show up behind those that a newer one appends.
base::Status PartitionLog::cut_segments(size_t segment, const SegmentCut& cut) {
    // The records that take these offsets next must not count as synced or committed.
    CHECK(std::max({mark_.offset, durable_.offset, high_watermark_}) <= cut.end)
        << name() << ": truncation at " << cut.end << " leaves recovery point " << mark_.offset
        << ", synced end " << durable_.offset << ", high watermark " << high_watermark_;
    CHECK(!compaction_.swapping()) << name() << ": truncation while compaction replaces segments";
    Files unsynced = std::exchange(dirty_, {});
    if (in_flight_) {
        unsynced.insert(unsynced.end(), in_flight_->files.begin(), in_flight_->files.end());
    }
    while (segments_.size() > segment + 1) {
        RETURN_IF_ERROR(active().remove());
        std::erase(unsynced, active().file());
        segments_.pop_back();
    }
    RETURN_IF_ERROR(active().cut_back(cut));
    repair_.segments_changed();
    std::erase(unsynced, active().file());
    unsynced.push_back(active().file());
    for (const auto& file : unsynced) RETURN_IF_ERROR(file->sync());
    // A disk reports a failed write-back once: if to the sync that is out, this one can't vouch for
    // anything. The next will, should that one have gone well.
    if (in_flight_) dirty_ = std::move(unsynced);
    return sync_place();
}

/// From the newest snapshot at or below `end`, and the headers of what was appended after it.
base::Status PartitionLog::restore_producers(base::Offset end) {
    producers_.release_budget();
    Producers from;
    EndedTransactions ended;
    base::Offset at = segments_.outline(0).base;
    const auto* recent = recent_snapshot(end);
    if (recent != nullptr) {
        from = recent->second.producers;
        ended = recent->second.ended;
        at = std::max(at, recent->first);
    } else {
        recent_snapshots_.drop_past(place_, -1);  // their aborted rows may be written over
    }
    for (auto stored = snapshots_.at_or_below(end); recent == nullptr && stored;
         stored = snapshots_.at_or_below(*stored - 1)) {
        ASSIGN_OR_RETURN(auto snapshot, load_snapshot(*stored));
        if (!snapshot) continue;
        from = std::move(snapshot->producers);
        ended = std::move(snapshot->ended);
        at = std::max(at, *stored);
        break;
    }
    RETURN_IF_ERROR(cleaner::end_compacted_transactions(from, segments_, at, compaction_.purged()));
    RETURN_IF_ERROR(walk_batches(segments_, at, end, [&](const kafka::BatchView& batch) {
        copy_.before_batch(from, batch);
        record_batch(from, ended, batch, at_once);
        return true;
    }));
    from.touch(producers_);
    release(place_, std::exchange(producers_, std::move(from)));
    ended_ = std::move(ended);
    ended_.unreplicated.replicated_to(std::min(high_watermark_, written_back()));
    return ended_.aborted.find_oldest(*place_.store, place_.id);
}

base::Status PartitionLog::restart_at(base::Offset offset) {
    RETURN_IF_ERROR(health_);
    if (offset < 0) return base::invalid("offset " + std::to_string(offset));
    RETURN_IF_ERROR(ready_to_cut());
    RETURN_IF_ERROR(leave_journal());
    return begin_anew(offset, Producers());
}

base::Status PartitionLog::begin_anew(base::Offset offset, Producers producers) {
    CHECK(!compaction_.swapping()) << name() << ": restart while compaction replaces segments";
    // The intent is stored first: whatever a crash leaves of the files, the next start ends it.
    synced_start_ = start_ = offset;
    high_watermark_ = std::min(high_watermark_, offset);
    WriteBatch batch;
    compaction_.truncate(offset, batch);
    set_mark({offset, offset, 0, -1});
    lineage_.clear();
    release(place_, std::exchange(producers_, std::move(producers)));
    producers_.forget_transactions();
    ended_.unreplicated = {};
    ended_.aborted.remove_all(batch, place_.id);
    drop_snapshots_past(batch, -1);
    drop_summaries(batch);
    batch.put(snapshot_key(place_.id, offset),
              ProducerSnapshot{offset, 0, producers_, ended_}.serialize());
    snapshots_.insert(offset);
    bytes_since_snapshot_ = 0;
    restarting_ = true;
    batch.put(checkpoint_key(place_.id), row().serialize());
    ++truncations_;
    dirty_.clear();
    directory_dirty_ = false;
    RETURN_IF_ERROR(store(std::move(batch), Store::Durability::synced));
    if (auto done = replace_segments(offset); !done.ok()) return fence(done);
    restarting_ = false;
    return store_checkpoint({}, Store::Durability::synced);
}

base::Status PartitionLog::replace_segments(base::Offset base) {
    // Without the stored intent, a crash from here on would look like lost records.
    CHECK(restarting_ && start_ == base) << name() << ": unplanned restart at " << base;
    const auto created_at = active().created_at();
    if (active().has_file()) {
        for (size_t i = segments_.size(); i-- > 0;) RETURN_IF_ERROR(segments_[i].remove());
    } else {
        RETURN_IF_ERROR(place_.disk->make_directories(place_.directory));
        new_ = true;
    }
    ASSIGN_OR_RETURN(auto fresh, Segment::create(active().location(), base, created_at));
    segments_.clear();
    segments_.push_back(std::move(fresh));
    repair_.segments_changed();
    return sync_place();
}

std::vector<SegmentFacts> PartitionLog::facts() const {
    std::vector<SegmentFacts> out;
    out.reserve(segments_.size());
    segments_.for_each([&](const auto& s) { out.push_back({s.end, s.bytes, s.age_mark()}); });
    return out;
}

Retention PartitionLog::find_expired(base::Offset limit, base::TimestampMs now) const {
    if (compaction_.swapping()) return {};
    const auto decided = decide_retention(facts(), start_, limit, config_, now);
    if (decided.remove == 0 && spdlog::should_log(spdlog::level::debug))
        spdlog::debug(
            "[{}] retention keeps all {} segments, {} bytes, oldest with records of {} ms ago",
            name(), segments_.size(), size_bytes(), now - segments_.outline(0).age_mark());
    return decided;
}

base::Result<size_t> PartitionLog::apply_retention(base::Offset limit, base::TimestampMs now) {
    RETURN_IF_ERROR(health_);
    return remove(find_expired(limit, now), limit, now);
}

base::Status PartitionLog::expire(base::Offset limit, base::TimestampMs now) {
    RETURN_IF_ERROR(health_);
    const Retention decided = find_expired(limit, now);
    if (decided.remove == 0) return base::ok();
    ASSIGN_OR_RETURN(const base::Offset start, close_expired(decided, limit, now));
    if (start <= start_) return base::ok();
    RETURN_IF_ERROR(advance_start_unsynced(start));
    start_reason_ = decided.reason;
    return base::ok();
}

base::Result<size_t> PartitionLog::remove_deleted(base::Offset limit, base::TimestampMs now) {
    RETURN_IF_ERROR(health_);
    if (compaction_.swapping() || segments_.size() < 2 ||
        segments_.outline(0).end > std::min(start_, limit))
        return 0;
    Retention decided = decide_deleted(facts(), start_, limit);
    decided.reason = start_reason_;
    return remove(decided, limit, now);
}

base::Offset PartitionLog::expired_segment_end(base::TimestampMs now) const {
    const bool expired = decide_retention(facts(), start_, end(), config_, now).remove > 0;
    return expired ? segments_.outline(0).end : -1;
}

void PartitionLog::skip_delete_delay() {
    for (auto& deletion : deletions_) deletion.due = at_once;
}

base::Result<base::Offset> PartitionLog::close_expired(const Retention& decided, base::Offset limit,
                                                       base::TimestampMs now) {
    if (decided.roll_first) RETURN_IF_ERROR(roll(now));
    CHECK(decided.remove < segments_.size()) << name() << ": retention removes the active segment";
    const base::Offset removed_end = segments_.outline(decided.remove - 1).end;
    CHECK(removed_end <= limit) << name() << ": retention up to " << removed_end
                                << ", past its limit " << limit;
    // Without cleanup.policy=delete, only records below the log start are removed.
    CHECK(config_.cleanup_delete || removed_end <= start_)
        << name() << ": retention up to " << removed_end << ", past the log start " << start_;
    return removed_end;
}

base::Result<size_t> PartitionLog::remove(const Retention& decided, base::Offset limit,
                                          base::TimestampMs now) {
    if (decided.remove == 0) return 0;
    ASSIGN_OR_RETURN(const base::Offset removed_end, close_expired(decided, limit, now));
    Retention part = decided;
    part.remove = files_per_call(decided.remove);
    // That snapshot is all that will be left of the producers in these segments.
    if (snapshot_files_.is_writing(segments_.outline(part.remove).base)) return 0;
    const bool is_synced = removed_end <= removable();
    // The segment that holds the start from now on must not be lost.
    if (auto done = is_synced ? base::ok() : sync_place(); !done.ok())
        return fence_unless_full(done);
    const std::string removal = describe(part, now);
    start_ = std::max(start_, removed_end);
    RETURN_IF_ERROR(remove_segments(
        part.remove, is_synced ? Store::Durability::buffered : Store::Durability::synced, now));
    if (!is_synced) synced_start_ = start_;
    spdlog::info("[{}] deleted {}", name(), removal);
    return part.remove;
}

std::string PartitionLog::describe(const Retention& decided, base::TimestampMs now) const {
    uint64_t bytes = 0;
    for (size_t i = 0; i < decided.remove; ++i) bytes += segments_.outline(i).bytes;
    const SegmentOutline last = segments_.outline(decided.remove - 1);
    std::string why;
    switch (decided.reason) {
        case Retention::deleted:
            why = fmt::format("below log start offset {}", start_);
            break;
        case Retention::size:
            why = fmt::format("log size {} exceeds retention.bytes={}", size_bytes(),
                              config_.retention_bytes);
            break;
        case Retention::age:
            why = fmt::format("newest record {} ms old, retention.ms={}", now - last.age_mark(),
                              config_.retention_ms);
            break;
    }
    return fmt::format("{} segments, offsets {} to {}, {} bytes: {}", decided.remove,
                       segments_.outline(0).base, last.end - 1, bytes, why);
}

/// The log start must have passed them. It is stored before a file goes: else the next start would
/// find records missing.
base::Status PartitionLog::remove_segments(size_t count, Store::Durability durability,
                                           base::TimestampMs now) {
    CHECK(!compaction_.swapping()) << name() << ": retention while compaction replaces segments";
    const base::Offset first = segments_.outline(count).base;
    lineage_.cut_front(start_);
    WriteBatch batch;
    batch.put(checkpoint_key(place_.id), row().serialize());
    drop_snapshots_within(batch, -1, first);
    const auto aborted = ended_.aborted.remove_below(first, batch, *place_.store, place_.id);
    if (!aborted.ok()) return fence(aborted);
    RETURN_IF_ERROR(store(std::move(batch), durability));
    for (size_t i = 0; i < count; ++i) {
        auto path = segments_[i].mark_deleted();
        if (!path.ok()) return fence(path.status());
        deletions_.push_back({*std::move(path), now + config_.file_delete_delay_ms});
    }
    segments_.pop_front(count);
    note_removal();
    repair_.segments_changed();
    return base::ok();
}

/// An index file must not appear while compaction replaces its segment, or a move copies it.
bool PartitionLog::may_release_segments() const {
    return !compaction_.swapping() && !move_.in_progress();
}

base::Status PartitionLog::release_segments() {
    if (!may_release_segments()) return base::ok();
    active().shrink_index();
    segments_.release_idle();
    segments_.pack();
    WriteBatch batch;
    summarize_if_due(batch);
    return batch.empty() ? base::ok() : store(std::move(batch), Store::Durability::buffered);
}

base::Status PartitionLog::maintain(base::TimestampMs now) {
    RETURN_IF_ERROR(health_);
    const SyncedMark before = mark_;
    follow_journal();
    // Where nothing is appended any more, nobody asks for another checkpoint. Without this one, a
    // start would for ever take damage in the last records for a torn end.
    if (mark_ != before && mark_.offset == end()) RETURN_IF_ERROR(checkpoint(high_watermark_));
    producers_.expire(now, config_.producer_id_expiration_ms);
    if (!is_large(producers_)) recent_snapshots_.drop_past(place_, -1);
    snapshot_files_.keep_only(place_, snapshots_);
    size_t unlinks_left = files_per_call(deletions_.size());
    for (Deletion& deletion : deletions_) {
        // The clock may have been set back meanwhile, and the disk is not to fill up for that.
        deletion.due = std::min(deletion.due, now + config_.file_delete_delay_ms);
        if (deletion.due > now || unlinks_left == 0) continue;
        --unlinks_left;
        CHECK(deletion.path.ends_with(deleted_suffix))
            << deletion.path << " was not removed from the log";
        if (auto gone = place_.disk->remove(deletion.path); !gone.ok() && !absl::IsNotFound(gone))
            return fence(gone);
        deletion.path.clear();
    }
    std::erase_if(deletions_, [](const Deletion& deletion) { return deletion.path.empty(); });
    RETURN_IF_ERROR(release_segments());
    return roll_if_old(now);
}

}  // namespace storage
