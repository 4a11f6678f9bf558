#include "storage/torn.h"

#include <algorithm>
#include <array>
#include <set>

#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "common/kafka/records/batch.h"

namespace storage {

namespace {

bool all_zero(base::View bytes) {
    return std::ranges::all_of(bytes, [](std::byte b) { return b == std::byte{0}; });
}

/// Whether any sector that begins in [from, to) is all zeros, up to the end of the file.
base::Result<bool> has_zero_sector(const io::File& file, uint64_t from, uint64_t to) {
    std::array<std::byte, sector_bytes> sector;
    const uint64_t first = (from + sector_bytes - 1) / sector_bytes * sector_bytes;
    for (uint64_t at = first; at < to; at += sector_bytes) {
        ASSIGN_OR_RETURN(const size_t count, file.read_at(at, sector));
        if (all_zero(base::View(sector).first(count))) return true;
    }
    return false;
}

/// Whether the header's first sector is still as it was before the batch was appended.
bool begins_unwritten(base::View header, uint64_t position, base::Offset offset) {
    const size_t count = std::min<size_t>(header.size(), sector_bytes - position % sector_bytes);
    if (!all_zero(header.first(count))) return false;
    // The leading bytes of an offset are zero anyway.
    std::array<std::byte, sizeof(offset)> expected;
    base::store_be<base::Offset>(expected.data(), offset);
    return count > expected.size() || !all_zero(base::View(expected).first(count));
}

/// Whether the batch is whole and only its length field is wrong: its checksum matches up to the
/// end of the file, or with one bit of the length flipped.
base::Result<bool> has_wrong_length(const io::File& file, uint64_t position, base::View header) {
    const auto length = base::load_be<uint32_t>(header.data() + kafka::batch_field::length);
    std::set<uint64_t> ends{file.size()};
    for (unsigned bit = 0; bit < 32; ++bit) {
        const uint64_t size = kafka::batch_frame_size + uint64_t{length ^ (1U << bit)};
        if (size >= header.size() && size <= file.size() - position) ends.insert(position + size);
    }
    base::Bytes buffer(size_t{64} << 10);
    uint32_t crc = 0;
    uint64_t at = position + kafka::batch_field::attributes;
    for (const uint64_t end : ends) {
        while (at < end) {
            const auto piece = std::span(buffer).first(std::min<uint64_t>(buffer.size(), end - at));
            ASSIGN_OR_RETURN(const size_t count, file.read_at(at, piece));
            if (count < piece.size()) return false;
            crc = base::crc32c_extend(crc, piece);
            at += count;
        }
        if (crc == kafka::BatchView(header).crc()) return true;
    }
    return false;
}

}  // namespace

base::Result<bool> is_torn(const io::File& segment, uint64_t position, base::Offset offset) {
    std::array<std::byte, kafka::batch_header_size> header;
    ASSIGN_OR_RETURN(const size_t count, segment.read_at(position, header));
    if (count < header.size() || begins_unwritten(header, position, offset)) return true;
    const uint64_t records = position + header.size();
    ASSIGN_OR_RETURN(const bool header_torn, has_zero_sector(segment, position, records));
    if (header_torn) return true;

    // The header was written in full, so it has to be valid.
    const auto peek = kafka::peek_batch(header);
    using Found = kafka::BatchPeek::Found;
    if (peek.found == Found::bad_size || peek.found == Found::bad_magic) return false;
    if (kafka::BatchView(header).base_offset() != offset) return false;
    if (peek.size <= segment.size() - position)
        return has_zero_sector(segment, records, position + peek.size);
    ASSIGN_OR_RETURN(const bool wrong_length, has_wrong_length(segment, position, header));
    return !wrong_length;
}

}  // namespace storage
