// Keeps a segment's index complete, small in memory, and true to the segment.
#include <algorithm>
#include <array>
#include <limits>

#include "common/base/endian.h"
#include "storage/segment.h"

namespace storage {

namespace {

/// An index counts offsets from the segment's base on in 32 bits. Compaction leaves segments that
/// reach further, with so few bytes that a search can begin at the last entry there is.
constexpr base::Offset max_relative_offset = std::numeric_limits<uint32_t>::max();

}  // namespace

uint32_t Segment::relative_offset(base::Offset offset) const {
    return static_cast<uint32_t>(std::clamp<base::Offset>(offset - base_, 0, max_relative_offset));
}

SparseIndex& Segment::index() const {
    is_used_ = true;
    if (!index_)
        index_ = std::make_unique<SparseIndex>(
            SparseIndex::in_file(disk(), path(index_name(base_)), summary(), released_entries_));
    return *index_;
}

void Segment::forget_index() const {
    index_ = std::make_unique<SparseIndex>();
    has_index_gap_ = bytes_ > 0;
    since_entry_ = 0;
    index_saved_ = false;
}

void Segment::unload_index_file() {
    if (!index().unload_file().ok()) forget_index();
}

base::Status Segment::adopt_index_prefix() {
    const std::string file = path(index_name(base_));
    if (index_saved_ || !disk().exists(file)) return base::ok();
    SparseIndex loaded;
    const auto prefix = SparseIndex::load(disk(), file, loaded);
    if (absl::IsDataLoss(prefix.status())) return base::ok();
    RETURN_IF_ERROR(prefix.status());
    if (prefix->base != base_ || prefix->bytes > bytes_ || prefix->end > end_) {
        // It must not pass for the index of the records that take their place.
        RETURN_IF_ERROR(disk().remove(file));
        return disk().sync_directory(location_->directory);
    }
    if (has_index_gap_) index() = std::move(loaded);
    return base::ok();
}

void Segment::add_entry_if_due(const kafka::BatchView& header, uint64_t size,
                               const SegmentCut& before) const {
    if (before.bytes > 0 && since_entry_ > interval_ &&
        header.base_offset() - base_ <= max_relative_offset) {
        index().add({relative_offset(header.base_offset()), static_cast<uint32_t>(before.bytes),
                     before.newest});
        since_entry_ = 0;
    }
    since_entry_ += static_cast<uint32_t>(size);
}

/// After a failure the entries stay in memory, and the next append tries again.
void Segment::move_old_entries() {
    if (!complete_index().ok() || !index_->is_large()) return;
    if (absl::IsDataLoss(index_->shrink(disk(), path(index_name(base_)), summary())))
        forget_index();
}

base::Status Segment::index_from(SegmentCut done) const {
    has_index_gap_ = false;
    index_saved_ = false;
    since_entry_ = done.bytes > 0 ? interval_ + 1 : 0;
    Scan scan(*file(), done.bytes, bytes_, Scan::Depth::headers);
    while (true) {
        ASSIGN_OR_RETURN(const bool more, scan.next());
        if (!more) return base::ok();
        const auto& header = scan.header();
        if (header.base_offset() != done.end || header.next_offset() > end_) {
            return base::data_loss(file()->path() + " at byte " + std::to_string(scan.position()) +
                                   ": offset " + std::to_string(header.base_offset()) +
                                   " does not belong here");
        }
        add_entry_if_due(header, scan.size(), done);
        done = {scan.end(), header.next_offset(), std::max(done.newest, header.max_timestamp())};
    }
}

/// The entries before any damage stay, so that those records can be read.
base::Status Segment::rebuild_index() const {
    forget_index();
    base::Status rebuilt = index_from({0, base_, -1});
    if (!rebuilt.ok() && !absl::IsDataLoss(rebuilt)) forget_index();
    return rebuilt;
}

base::Status Segment::complete_index() const {
    if (!has_index_gap_) return base::ok();
    if (index().in_memory()) return rebuild_index();
    index_->cut_back(0);
    const SegmentSummary& filed = index_->filed();
    return index_from({filed.bytes, filed.end, filed.newest}).ok() ? base::ok() : rebuild_index();
}

/// An entry that a search finds in an index file is checked against the segment itself: a file
/// from another time could have the right checksum.
base::Result<IndexEntry> Segment::search(
    absl::FunctionRef<base::Result<IndexEntry>(const SparseIndex&)> search) const {
    RETURN_IF_ERROR(complete_index());
    auto found = search(index());
    if (found.ok()) {
        if (!index_->needs_file(found->relative_offset)) return found;
        std::array<std::byte, sizeof(base::Offset)> offset;
        ASSIGN_OR_RETURN(const size_t count, file()->read_at(found->position, offset));
        if (count == offset.size() &&
            base::load_be<base::Offset>(offset.data()) == base_ + found->relative_offset) {
            return found;
        }
    } else if (!absl::IsDataLoss(found.status())) {
        return found;
    }
    RETURN_IF_ERROR(rebuild_index());
    return search(*index_);
}

base::Result<std::shared_ptr<SegmentFile>> Segment::save_index() {
    RETURN_IF_ERROR(complete_index());
    auto file = index().save(disk(), path(index_name(base_)), summary());
    if (absl::IsDataLoss(file.status())) forget_index();
    if (file.ok()) index_saved_ = true;
    return file;
}

}  // namespace storage
