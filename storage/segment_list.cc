#include "storage/segment_list.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "common/base/check.h"

namespace storage {

/// A packed segment's index is always saved, so the row does not say that.
SegmentList::Rows::Row SegmentList::to_row(const SegmentOutline& s) {
    return {s.base,
            s.end - s.base,
            static_cast<int64_t>(s.bytes),
            s.first_timestamp,
            s.newest,
            s.written_at,
            int64_t{s.index_entries} * 2 + (s.may_have_empty_batches ? 1 : 0)};
}

SegmentOutline SegmentList::from_row(const Rows::Row& row) {
    const auto [base, offsets, bytes, first_timestamp, newest, written_at, entries_and_flag] = row;
    SegmentOutline out{
        {base, base + offsets, static_cast<uint64_t>(bytes), first_timestamp, newest, written_at}};
    out.index_entries = static_cast<uint32_t>(entries_and_flag / 2);
    out.may_have_empty_batches = entries_and_flag % 2 == 1;
    return out;
}

SegmentOutline SegmentList::current_outline(const Rows::Row& row) const {
    const auto object = unpacked_.find(row[0]);
    return object == unpacked_.end() ? from_row(row) : object->second->outline();
}

Segment& SegmentList::unpack(size_t index) const {
    if (index == rows_.size()) return *active_;
    const SegmentOutline packed = from_row(rows_[index]);
    auto& object = unpacked_[packed.base];
    if (!object) {
        object = Segment::from_outline(active_->location(), packed);
        object->set_index_interval(index_interval_);
        packed_bytes_ -= packed.bytes;
    }
    return *object;
}

uint64_t SegmentList::bytes() const {
    uint64_t sum = packed_bytes_ + active_->bytes();
    for (const auto& [base, segment] : unpacked_) sum += segment->bytes();
    return sum;
}

SegmentOutline SegmentList::outline(size_t index) const {
    return index == rows_.size() ? active_->outline() : current_outline(rows_[index]);
}

size_t SegmentList::find_if(size_t first,
                            absl::FunctionRef<bool(const SegmentOutline&)> matches) const {
    if (first >= size()) return size();
    const size_t found =
        rows_.find_if(first, [&](const Rows::Row& row) { return matches(current_outline(row)); });
    return found < rows_.size() || matches(active_->outline()) ? found : size();
}

void SegmentList::for_each(absl::FunctionRef<void(const SegmentOutline&)> visit) const {
    find_if(0, [&](const SegmentOutline& segment) {
        visit(segment);
        return false;
    });
}

size_t SegmentList::index_of(base::Offset offset) const {
    if (offset >= active_->base()) return rows_.size();
    return std::max<size_t>(rows_.upper_bound(offset), 1) - 1;
}

std::optional<size_t> SegmentList::find(base::Offset base) const {
    const size_t index = index_of(base);
    return outline(index).base == base ? std::optional(index) : std::nullopt;
}

const Segment* SegmentList::last_damaged() const {
    if (active_->damaged()) return active_.get();
    for (const auto& [base, segment] : std::views::reverse(unpacked_))
        if (segment->damaged()) return segment.get();
    return nullptr;
}

void SegmentList::close_active() {
    if (!active_) return;
    const SegmentOutline closed = active_->outline();
    rows_.push_back(to_row(closed));
    unpacked_.emplace(closed.base, std::exchange(active_, nullptr));
}

Segment& SegmentList::push_back(std::unique_ptr<Segment> segment) {
    close_active();
    active_ = std::move(segment);
    active_->set_index_interval(index_interval_);
    return *active_;
}

void SegmentList::push_packed(const SegmentOutline& segment) {
    close_active();
    rows_.push_back(to_row(segment));
    packed_bytes_ += segment.bytes;
}

void SegmentList::pop_back() {
    CHECK(rows_.size() > 0) << " a log needs an active segment";
    const size_t last = rows_.size() - 1;
    active_ = std::move(unpacked_.extract(unpack(last).base()).mapped());
    rows_.splice(last, last + 1, {});
}

void SegmentList::drop(size_t first, size_t end) {
    for (const Rows::Row& row : rows_.slice(first, end))
        if (unpacked_.erase(row[0]) == 0) packed_bytes_ -= from_row(row).bytes;
}

void SegmentList::pop_front(size_t count) {
    drop(0, count);
    rows_.splice(0, count, {});
}

void SegmentList::replace(size_t first, size_t count, std::unique_ptr<Segment> segment) {
    const base::Offset base = segment->base();
    CHECK(count > 0 && rows_[first][0] == base) << " segment " << base << " is out of place";
    drop(first, first + count);
    rows_.splice(first + 1, first + count, {});
    segment->set_index_interval(index_interval_);
    unpacked_.emplace(base, std::move(segment));
}

void SegmentList::clear() {
    rows_ = {};
    unpacked_.clear();
    packed_bytes_ = 0;
    active_.reset();
}

void SegmentList::set_index_interval(uint32_t bytes) {
    index_interval_ = bytes;
    for (const auto& [base, segment] : unpacked_) segment->set_index_interval(bytes);
    if (active_) active_->set_index_interval(bytes);
}

void SegmentList::release_idle() {
    for (const auto& [base, segment] : unpacked_) segment->release_if_idle();
}

SegmentList::Objects::iterator SegmentList::pack_if_possible(Objects::iterator object) {
    const Segment& segment = *object->second;
    if (!segment.is_packable()) return std::next(object);
    rows_.set(index_of(segment.base()), to_row(segment.outline()));
    packed_bytes_ += segment.bytes();
    return unpacked_.erase(object);
}

void SegmentList::pack() {
    for (auto object = unpacked_.begin(); object != unpacked_.end();)
        object = pack_if_possible(object);
}

void SegmentList::pack_scanned(size_t index) {
    const auto object = unpacked_.find(rows_[index][0]);
    if (object == unpacked_.end()) return;
    object->second->release_unless_searched();
    pack_if_possible(object);
}

void SegmentList::pack_now(size_t index) {
    const auto object = unpacked_.find(rows_[index][0]);
    if (object == unpacked_.end()) return;
    object->second->release();
    pack_if_possible(object);
}

}  // namespace storage
