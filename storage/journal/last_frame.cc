#include "storage/journal/last_frame.h"

#include <algorithm>

#include "storage/torn.h"

namespace storage::journal {

namespace {

/// Damage may have changed one of the identifying fields. At least one of the others is a random
/// number, which a record's value can't predict.
bool resembles_successor(base::View from, const Header& newest) {
    const auto header = peek_header(from);
    if (!header) return false;
    const int matches = int{header->number == newest.number + 1} +
                        int{header->previous_writer_id == newest.writer_id} +
                        int{header->file_id == newest.file_id};
    // An older frame of the same process has both random numbers, too, but a valid checksum.
    const auto frame = matches >= 2 ? parse_frame(from) : base::not_found("no frame");
    return frame.ok() && !*frame;
}

/// The batches' own checksums rule out a torn frame whose checksum matches by chance.
bool is_whole_successor(base::View from, const Header& newest) {
    const auto frame = parse_frame(from);
    return frame.ok() && *frame && (*frame)->header.follows(newest) &&
           std::ranges::all_of((*frame)->entries, all_batches_valid, &Entry::bytes);
}

}  // namespace

std::optional<uint64_t> correct_flipped_bit(base::MutableView from, const Header& newest) {
    if (!resembles_successor(from, newest)) return std::nullopt;
    for (const uint64_t bit : suspect_bits(from)) {
        const auto mask = static_cast<std::byte>(1U << bit % 8);
        from[bit / 8] ^= mask;
        if (is_whole_successor(from, newest)) return bit / 8;
        from[bit / 8] ^= mask;
    }
    return std::nullopt;
}

bool is_corrupt_successor(base::View from, const Header& newest) {
    return resembles_successor(from, newest) && peek_size(from) <= sector_bytes;
}

}  // namespace storage::journal
