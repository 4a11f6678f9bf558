// The second half of recovery: with the segments open, rebuilds the producer state and the leader
// epochs, and stores the result.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "storage/cleaner/reconcile.h"
#include "storage/recovery.h"

namespace storage {

/// Starts from the stored producer state and leader epochs, and replays the later batch headers.
base::Status Recovery::rebuild_state() {
    std::vector<Lineage::Entry> known = was_.lineage;
    std::erase_if(known, [&](const auto& e) { return e.start >= lineage_known_to_; });
    out_.lineage = Lineage(std::move(known));

    size_t segment = 0;
    uint64_t position = 0;
    while (const auto at = out_.snapshots.at_or_below(newest_usable_snapshot())) {
        if (take_snapshot(*at, segment, position)) {
            const base::Offset purged = std::max(out_.purged, out_.settled.offset());
            RETURN_IF_ERROR(
                cleaner::end_compacted_transactions(out_.producers, out_.segments, *at, purged));
            break;
        }
        // It counts rows of aborted transactions that are about to be rewritten.
        rows_.remove(snapshot_key(place_.id, *at));
        out_.snapshots.erase(*at);
        changed_ = true;
    }
    RETURN_IF_ERROR(out_.ended.aborted.find_oldest(*place_.store, place_.id));
    out_.producers.fit_budget();
    out_.producers.touch(now_);
    RETURN_IF_ERROR(replay(segment, position));
    out_.start = was_.start;
    return base::ok();
}

/// A snapshot past the recovery point is valid too, as truncation and recovery remove stale ones.
/// It may be all that is left of segments that retention deleted.
base::Offset Recovery::newest_usable_snapshot() const {
    return std::max(std::min(lineage_known_to_, was_.recovery.offset), was_.start);
}

/// Whether the snapshot is intact and refers to a position in the existing segments.
bool Recovery::take_snapshot(base::Offset at, size_t& segment, uint64_t& position) {
    const auto text = place_.store->get(snapshot_key(place_.id, at));
    if (!text.ok() || !*text) return false;
    auto snapshot = parse_snapshot(place_, **text);
    if (!snapshot.ok()) {
        spdlog::warn("[{}] ignoring producer snapshot at offset {}: {}", place_.label(), at,
                     base::message(snapshot.status()));
        return false;
    }
    const auto& segments = out_.segments;
    const auto index = segments.find(snapshot->segment);
    if (!index && at > segments.outline(0).base) {
        // Its segment is gone, and with it all that came after.
        if (at < segments.active().end()) return false;
        segment = segments.size();
    }
    if (index) {
        const Segment& holder = segments[*index];
        Scan scan(*holder.file(), snapshot->position, holder.bytes(), Scan::Depth::headers);
        const auto more = scan.next();
        const auto found = more.ok() && *more ? scan.header().base_offset() : holder.end();
        // Past the end: its records are below the log start, and were lost after their deletion.
        const bool lost = snapshot->position > holder.bytes() && at <= was_.start;
        if (!lost && (!more.ok() || found != at)) return false;
        segment = *index;
        position = std::min(snapshot->position, holder.bytes());
    }
    out_.producers = std::move(snapshot->producers);
    out_.ended = std::move(snapshot->ended);
    return true;
}

/// The snapshot row of the current state, which covers the log up to `at`.
std::string Recovery::snapshot(const SyncedMark& at) {
    out_.ended.aborted.store(rows_, place_.id, std::min(out_.producers.first_open(), at.offset));
    return out_.snapshot_files.row(place_, at.offset,
                                   {at.segment, at.position, out_.producers, out_.ended}, nullptr);
}

/// Every segment's beginning has a snapshot: it is what is left of the producers once retention
/// has deleted the earlier segments.
void Recovery::keep_snapshot(base::Offset segment_base) {
    changed_ = true;
    kept_[segment_base] = snapshot({.offset = segment_base, .segment = segment_base});
}

void Recovery::remember_committed(const kafka::BatchView& next) {
    const base::Offset committed = was_.high_watermark;
    if (next.base_offset() > committed || next.next_offset() <= committed) return;
    if (!is_large(out_.producers)) return;
    out_.recent_snapshots.add(place_, next.base_offset(),
                              {.producers = out_.producers, .ended = out_.ended}, committed);
}

base::Status Recovery::replay(size_t segment, uint64_t position) {
    for (; segment < out_.segments.size(); ++segment, position = 0) {
        const Segment& s = out_.segments[segment];
        const bool stale = s.base() > was_.recovery.offset || !out_.snapshots.contains(s.base());
        if (position == 0 && stale) keep_snapshot(s.base());
        Scan scan(*s.file(), position, s.bytes(), Scan::Depth::headers);
        while (true) {
            ASSIGN_OR_RETURN(const bool more, scan.next());
            if (!more) break;
            const auto& header = scan.header();
            ASSIGN_OR_RETURN(const auto batch, scan.header_and_marker());
            remember_committed(batch);
            record_batch(out_.producers, out_.ended, batch, now_);
            if (header.next_offset() > lineage_known_to_) {
                out_.lineage.assign(header.leader_epoch(), header.base_offset());
            }
        }
    }
    return base::ok();
}

/// The log start may have been moved past records that a crash then lost. The restart and the
/// producer state are stored before the remaining segments are removed.
base::Status Recovery::skip_to_start() {
    const auto end = out_.segments.active().end();
    if (out_.start > end) {
        kept_.clear();
        spdlog::warn("[{}] log ends at offset {}, below its start offset: restarting it at {}",
                     place_.label(), end, out_.start);
        out_.lineage.clear();
        out_.producers.forget_transactions();
        was_.recovery = {out_.start, out_.start, 0, -1};
        RETURN_IF_ERROR(store_rows(was_.recovery, true, Store::Durability::synced));
        for (size_t i = out_.segments.size(); i-- > 0;) RETURN_IF_ERROR(out_.segments[i].remove());
        out_.segments.clear();
        RETURN_IF_ERROR(add_empty_segment(out_.start));
    }
    const Segment& active = out_.segments.active();
    out_.lineage.cut_front(out_.start);
    out_.lineage.cut_back(active.end());
    out_.mark = {active.end(), active.base(), active.bytes(), active.newest()};
    out_.high_watermark = std::min(was_.high_watermark, active.end());
    return base::ok();
}

/// Stores the recovered state, so that no later crash can lose any of it.
base::Status Recovery::store() {
    // An empty segment after the recovery point: the point moves there, so its file must stay.
    if (out_.mark.segment != was_.recovery.segment) changed_ = true;
    // The high watermark of lost records must not apply to the records that replace them.
    if (out_.high_watermark < was_.high_watermark) changed_ = true;
    if (!changed_ && !grew_ && (closed_cleanly_ || place_.synced)) return base::ok();
    if (!changed_ && place_.synced) {
        // A failed write-back is reported to the first sync of the file system, maybe by another
        // process. The file reports it too, which is cheap now that everything is written.
        RETURN_IF_ERROR(out_.segments.active().file()->write_back(0, out_.mark.position));
        // If this write is lost, the next start recovers the same state.
        return store_rows(out_.mark, false, Store::Durability::buffered);
    }
    // The file may have been cut back without a sync; what was cut must not come back.
    if (!changed_ && !grew_) return out_.segments.active().file()->sync();
    changed_ = true;
    RETURN_IF_ERROR(sync_found());
    return store_rows(out_.mark, false, Store::Durability::synced);
}

base::Status Recovery::sync_found() {
    const size_t first = out_.segments.find_if(
        0, [&](const SegmentOutline& s) { return s.end >= was_.recovery.offset; });
    for (size_t i = first; i < out_.segments.size(); ++i) {
        Segment& s = out_.segments[i];
        RETURN_IF_ERROR(s.file()->sync());
        // The next start would trust the index of a damaged segment, and serve what it holds.
        if (i + 1 == out_.segments.size() || s.damaged()) continue;
        auto index = s.save_index();
        // A power loss has torn the file. The segment has dropped it, and is now indexed again.
        if (absl::IsDataLoss(index.status())) index = s.save_index();
        RETURN_IF_ERROR(index.status());
        RETURN_IF_ERROR((*index)->sync());
        s.release();
        names_changed_ = true;
    }
    if (maybe_new()) RETURN_IF_ERROR(place_.disk->sync_directory(parent_of(place_.directory)));
    return names_changed_ ? place_.disk->sync_directory(place_.directory) : base::ok();
}

/// The row may be older than the first sync, which makes the directory as such durable.
bool Recovery::maybe_new() const { return !row_ || row_->recovery.offset == 0 || row_->restarting; }

/// Snapshots past the old recovery point may cover lost records. The recovered state gets its own
/// snapshot, as those it was built from may lie in segments that are deleted next.
base::Status Recovery::store_rows(const SyncedMark& mark, bool restarting,
                                  Store::Durability durability) {
    std::string found = snapshot(mark);
    WriteBatch batch = std::exchange(rows_, {});
    for (const base::Offset at : out_.snapshots.extract(was_.recovery.offset))
        batch.remove(snapshot_key(place_.id, at));
    for (auto& [at, text] : kept_) {
        batch.put(snapshot_key(place_.id, at), std::move(text));
        out_.snapshots.insert(at);
    }
    batch.put(snapshot_key(place_.id, mark.offset), std::move(found));
    out_.snapshots.insert(mark.offset);
    const Checkpoint row{.recovery = mark,
                         .start = out_.start,
                         .high_watermark = out_.high_watermark,
                         .restarting = restarting,
                         .cleaned = out_.cleaned > 0,
                         .created = mark.offset <= out_.start,
                         .lineage = out_.lineage.entries()};
    batch.put(checkpoint_key(place_.id), row.serialize());
    if (out_.creating && !restarting) batch.remove(creating_key(place_.id));
    return place_.store->write(batch, durability);
}

}  // namespace storage
