#pragma once
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "storage/packed_rows.h"
#include "storage/segment.h"

namespace storage {

/// The segments of a log, oldest first. The last one is active. A closed segment that is idle is
/// *packed*: it has no Segment object, only a few bytes for its outline. Only operator[] unpacks a
/// segment, so passes over the whole log use outlines.
///
/// A reference to a segment is valid until that segment is removed or replaced, or until the next
/// call that packs it. Work that outlasts a call into the log must hold the segment's file()
/// instead. That also keeps the segment unpacked, so its file and its truncations() can be compared
/// later.
class SegmentList {
  public:
    bool empty() const { return size() == 0; }
    size_t size() const { return rows_.size() + (active_ ? 1 : 0); }
    uint64_t bytes() const;

    Segment& active() { return *active_; }
    const Segment& active() const { return *active_; }
    Segment& operator[](size_t index) { return unpack(index); }
    const Segment& operator[](size_t index) const { return unpack(index); }

    SegmentOutline outline(size_t index) const;
    /// Returns the index of the first segment from `first` on that matches, or size().
    size_t find_if(size_t first, absl::FunctionRef<bool(const SegmentOutline&)> matches) const;
    void for_each(absl::FunctionRef<void(const SegmentOutline&)> visit) const;
    /// Returns the index of the last segment that begins at or below `offset`, or 0 if none does.
    size_t index_of(base::Offset offset) const;
    /// Returns the index of the segment that begins exactly there.
    std::optional<size_t> find(base::Offset base) const;
    /// Returns null if no segment is damaged.
    const Segment* last_damaged() const;

    /// Closes the active segment, and makes this one active.
    Segment& push_back(std::unique_ptr<Segment>);
    /// Adds a packed segment. The list has no active one then: call push_back() before any lookup.
    void push_packed(const SegmentOutline&);
    /// Removes the active segment, and makes the one before it active.
    void pop_back();
    /// Removes the oldest `count` segments, which must be closed.
    void pop_front(size_t count);
    /// Replaces `count` closed segments, from `first` on, with one that has the same offsets.
    void replace(size_t first, size_t count, std::unique_ptr<Segment>);
    void clear();
    /// Applies to all segments, including those that are added later.
    void set_index_interval(uint32_t bytes);

    /// Calls Segment::release_if_idle() on the closed segments that are unpacked.
    void release_idle();
    /// Destroys the objects of the closed segments that are packable.
    void pack();
    /// Packs a closed segment that a scan has finished with, unless a reader or a client uses it.
    void pack_scanned(size_t index);
    /// Packs a closed segment even if it was used lately, unless its file is held.
    void pack_now(size_t index);

  private:
    using Rows = PackedRows<7>;
    using Objects = absl::btree_map<base::Offset, std::unique_ptr<Segment>>;  // by base offset

    static Rows::Row to_row(const SegmentOutline&);
    static SegmentOutline from_row(const Rows::Row&);
    SegmentOutline current_outline(const Rows::Row&) const;
    Segment& unpack(size_t index) const;
    /// Returns the position of the next object.
    Objects::iterator pack_if_possible(Objects::iterator);
    void close_active();
    /// Forgets the objects and the sizes of these closed segments, but leaves their rows.
    void drop(size_t first, size_t end);

    /// Every closed segment has a row. While it is unpacked, only the row's base offset is current.
    Rows rows_;
    mutable Objects unpacked_;
    mutable uint64_t packed_bytes_ = 0;  // the total size of the packed segments' files
    std::unique_ptr<Segment> active_;
    uint32_t index_interval_ = 0;
};

}  // namespace storage
