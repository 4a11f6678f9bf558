// Updates the log's transaction rows when a segment from another replica replaces a local one.
#include <algorithm>
#include <limits>

#include "storage/partition_log.h"
#include "storage/scrub.h"

namespace storage {

namespace {

/// The aborted transactions that end in [from, to], sorted by marker.
base::Result<std::vector<AbortedTransaction>> aborted_by_marker(const AbortedIndex& index,
                                                                const Log::Place& place,
                                                                base::Offset from,
                                                                base::Offset to) {
    ASSIGN_OR_RETURN(auto found, index.search(from, to, *place.store, place.id).run());
    std::erase_if(found, [&](const auto& one) { return one.marker > to; });
    std::ranges::sort(found, {}, &AbortedTransaction::marker);
    return found;
}

}  // namespace

/// The rows are durable before the copy is installed. Until then the segment is not read.
base::Status PartitionLog::reconcile_rows(SegmentCopy& copy) {
    const ClosedSegment& segment = copy.damaged();
    RETURN_IF_ERROR(copy.transactions_.find_markers(segments_, producers_));
    ASSIGN_OR_RETURN(const bool agree, rows_agree(copy.transactions_, segment));
    WriteBatch batch;
    drop_snapshots_within(batch, segment.base, segment.end);
    recent_snapshots_.drop_past(place_, -1);
    if (!agree) {
        const auto rewritten = rewrite_transactions(copy.transactions_, batch);
        if (!rewritten.ok()) return fence(rewritten);
    }
    return batch.empty() ? base::ok() : store(std::move(batch), Store::Durability::synced);
}

base::Result<bool> PartitionLog::rows_agree(const cleaner::CopiedTransactions& copied,
                                            const ClosedSegment& segment) const {
    const base::Offset until = copied.open_until();
    ASSIGN_OR_RETURN(const auto known,
                     aborted_by_marker(ended_.aborted, place_, segment.base, until));
    if (copied.correct(known) != known) return false;
    for (auto it = snapshots_.lower_bound(segment.end); it != snapshots_.end() && *it <= until;
         ++it) {
        ASSIGN_OR_RETURN(auto snapshot, load_snapshot(*it));
        if (!snapshot || copied.reopen(snapshot->producers, *it)) return false;
    }
    Producers at_end = producers_;
    return !copied.reopen(at_end, end());
}

/// Moves all aborted transactions to newly numbered rows, and updates each snapshot's count. A
/// running search finds its rows missing, and its client fetches again.
base::Status PartitionLog::rewrite_transactions(const cleaner::CopiedTransactions& copied,
                                                WriteBatch& batch) {
    constexpr auto last = std::numeric_limits<base::Offset>::max();
    ASSIGN_OR_RETURN(const auto known, aborted_by_marker(ended_.aborted, place_, 0, last));
    const auto aborted = copied.correct(known);
    auto next = aborted.begin();
    const auto add_below = [&](base::Offset offset) {
        for (; next != aborted.end() && next->marker < offset; ++next) ended_.aborted.add(*next);
    };
    ended_.aborted.remove_all(batch, place_.id);
    for (const base::Offset at : std::set(snapshots_)) {
        ASSIGN_OR_RETURN(auto snapshot, load_snapshot(at));
        if (!snapshot) {
            batch.remove(snapshot_key(place_.id, at));
            snapshots_.erase(at);
            continue;
        }
        copied.reopen(snapshot->producers, at);
        add_below(at);
        ended_.aborted.store(batch, place_.id, std::min(snapshot->producers.first_open(), at));
        snapshot->ended.aborted = ended_.aborted;
        batch.put(snapshot_key(place_.id, at), snapshot_files_.row(place_, at, *snapshot, nullptr));
    }
    add_below(last);
    copied.reopen(producers_, end());
    return base::ok();
}

}  // namespace storage
