#include "storage/journal/space.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"

namespace storage::journal {

Space::Space(uint64_t side_bytes, const Newest& found, uint64_t writer_id)
    : side_bytes_(std::max(side_bytes, reserved_bytes)),
      side_(found.side),
      end_(found.end),
      newest_(found.header.number),
      written_back_(found.header.number),
      synced_(found.header.number),
      writer_id_(writer_id),
      previous_writer_id_(found.header.writer_id),
      file_id_(found.header.file_id),
      released_(!found.needed()),
      needed_(found.needed()) {
    last_[side_] = newest_;
}

Space::Place Space::place(uint64_t bytes) {
    CHECK(end_ + bytes <= side_bytes_) << "a frame of " << bytes << " bytes at " << end_;
    const Place out{side_ * side_bytes_ + end_,
                    {newest_ + 1, written_back_ + 1, synced_, writer_id_,
                     std::exchange(previous_writer_id_, writer_id_), file_id_}};
    end_ += bytes;
    last_[side_] = ++newest_;
    return out;
}

Space::Place Space::add(uint64_t bytes) {
    CHECK(has_room(bytes));
    released_ = false;
    needed_ = true;
    return place(bytes);
}

Space::Place Space::release() {
    const bool all = written_back_ == newest_;
    Place out = place(block_bytes);
    released_ = true;
    if (!all) return out;
    // This frame has no entries, so it is not needed either.
    out.header.oldest = out.header.number + 1;
    written_back_ = newest_;
    needed_ = false;
    return out;
}

void Space::switch_sides() {
    CHECK(released_ && can_switch_sides());
    side_ = 1 - side_;
    end_ = 0;
}

void Space::set_written_back(uint64_t number) { written_back_ = std::max(written_back_, number); }

}  // namespace storage::journal
