// The log's side of its directory's journal, if there is one.
#include <algorithm>

#include "storage/journal/journal.h"
#include "storage/open_files.h"
#include "storage/partition_log.h"

namespace storage {

namespace {

/// Four batches of Java's default size. A larger tail is read back from its segment, on the pool.
constexpr size_t max_kept_bytes = 64 << 10;

}  // namespace

void PartitionLog::set_mark(const SyncedMark& mark) {
    mark_ = durable_ = mark;
    awaited_.reset();
}

base::Offset PartitionLog::written_back() const {
    return std::min(std::max(mark_.offset, start_), end());
}

std::optional<Sync::Tail> PartitionLog::tail() {
    const Segment& s = active();
    Kept kept = std::exchange(kept_, {});
    // A replay needs everything before the tail: the file, its directory entry and the log's row.
    if (!place_.journal || new_ || directory_dirty_ || durable_.segment != s.base()) {
        return std::nullopt;
    }
    // A journaled segment holds its descriptor until it is written back.
    if (mark_ == durable_ && OpenFiles::of_process().are_scarce()) return std::nullopt;
    const uint64_t from = durable_.position, to = s.bytes();
    if (to - from > place_.journal->largest_tail()) return std::nullopt;
    const bool whole =
        kept.cuts == truncations_ && kept.from == from && kept.bytes.size() == to - from;
    if (!whole) kept.bytes.clear();
    // A failure to open it later would fail the journal.
    auto file = s.file()->opened();
    if (!file.ok()) return std::nullopt;
    return Sync::Tail{place_.id, standing_, *std::move(file),     s.base(),
                      from,      to,        std::move(kept.bytes)};
}

void PartitionLog::keep(std::span<const base::View> pieces) {
    if (!place_.journal || place_.journal->largest_tail() == 0) return;
    size_t size = 0;
    for (const base::View piece : pieces) size += piece.size();
    const uint64_t at = active().bytes();  // does not include `pieces` yet
    const bool follows = kept_.cuts == truncations_ && kept_.from + kept_.bytes.size() == at;
    if (!follows || kept_.bytes.empty()) kept_ = {at, truncations_, {}};
    // A tail is either kept whole, or read back whole.
    if (kept_.from != (in_flight_ ? in_flight_->mark : durable_).position) return;
    if (kept_.bytes.size() + size > max_kept_bytes) {
        kept_.bytes = {};
        return;
    }
    for (const base::View piece : pieces)
        kept_.bytes.insert(kept_.bytes.end(), piece.begin(), piece.end());
}

void PartitionLog::follow_journal() {
    if (!awaited_) return;
    const uint64_t written_back = place_.journal->written_back();
    while (awaited_ && written_back >= awaited_->frame) {
        mark_ = awaited_->mark;
        awaited_.reset();
        if (mark_ != durable_) awaited_ = Journaled{durable_, last_frame_};
    }
    if (mark_.offset < end()) return;
    // An idle log would otherwise keep its closed segments open, even after they are deleted.
    std::erase_if(dirty_, [this](const auto& file) {
        if (!file->path().ends_with(segment_suffix)) return false;
        file->mark_synced();
        return mark_ == end_mark() || file != active().file();
    });
}

base::Status PartitionLog::leave_journal() {
    if (!place_.journal) return base::ok();
    // A disk reports a failed write-back only once, possibly to the sync in flight.
    const bool in_segments = in_flight_ && !in_flight_->files.empty() && mark_ != durable_;
    if (in_segments || !place_.journal->end(*standing_))
        return absl::ResourceExhaustedError(name() + ": a sync is under way");
    standing_ = std::make_shared<JournalLease>();
    ++truncations_;  // invalidates a sync in flight, which the journal may skip
    if (mark_ != durable_) {
        for (const auto& file : dirty_) {
            if (auto done = file->sync(); !done.ok()) return distrust(done);
        }
        set_mark(durable_);
    }
    const auto forgotten = place_.journal->forget(place_.id);
    return forgotten.ok() || absl::IsResourceExhausted(forgotten) ? forgotten : fence(forgotten);
}

void PartitionLog::note_removal() {
    if (place_.journal) place_.journal->note_removal();
}

void PartitionLog::leave_segment(base::Offset end) {
    if (mark_.segment < end && mark_.offset >= end) set_mark({end, end, 0, -1});
}

}  // namespace storage
