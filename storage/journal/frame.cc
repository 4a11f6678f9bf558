#include "storage/journal/frame.h"

#include <bit>
#include <concepts>
#include <limits>

#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "common/kafka/records/batch.h"
#include "storage/encoding.h"

namespace storage::journal {

namespace {

constexpr uint32_t frame_format = 1;

// The header of a frame; the entries follow.
constexpr size_t checksum_at = 0;
constexpr size_t format_at = 4;
constexpr size_t number_at = 8;
constexpr size_t oldest_at = 16;
constexpr size_t synced_at = 24;
constexpr size_t writer_id_at = 32;
constexpr size_t previous_writer_id_at = 40;
constexpr size_t file_id_at = 48;
constexpr size_t size_at = 56;
constexpr size_t header_bytes = 60;

constexpr uint8_t segment_kind = 1;
constexpr uint8_t forget_kind = 2;
constexpr size_t entry_header_bytes = 41;  // of a segment entry

uint64_t round_to_blocks(uint64_t bytes) {
    return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}

template <std::integral I>
void put(base::Bytes& to, I value) {
    const size_t at = to.size();
    to.resize(at + sizeof(I));
    base::store_be<I>(to.data() + at, value);
}

void put(base::Bytes& to, uint8_t kind, const base::TopicPartition& id) {
    put<uint8_t>(to, kind);
    put<uint64_t>(to, id.topic.hi);
    put<uint64_t>(to, id.topic.lo);
    put<int32_t>(to, id.index);
}

std::optional<Entry> take_entry(Decoder& in) {
    const auto kind = in.get<uint8_t>();
    Entry entry;
    entry.id.topic.hi = in.get<uint64_t>();
    entry.id.topic.lo = in.get<uint64_t>();
    entry.id.index = in.get<int32_t>();
    entry.forget = kind == forget_kind;
    if (kind == segment_kind) {
        entry.segment = in.get<int64_t>();
        entry.position = in.get<uint64_t>();
        entry.bytes = base::as_bytes(in.take(in.get<uint32_t>()));
    }
    const bool known = entry.forget || kind == segment_kind;
    return in.ok() && known ? std::optional(entry) : std::nullopt;
}

/// Which bit of a message of `bits` bits changes its CRC-32C by `difference`.
std::optional<uint64_t> find_flipped_bit(uint32_t difference, uint64_t bits) {
    constexpr uint32_t polynomial = 0x82f63b78;
    uint32_t effect = 1;
    while (bits-- > 0) {
        effect = (effect >> 1) ^ ((effect & 1) != 0 ? polynomial : 0);
        if (effect == difference) return bits;
    }
    return std::nullopt;
}

}  // namespace

std::optional<Header> peek_header(base::View from) {
    if (from.size() < header_bytes) return std::nullopt;
    const auto number = [&](size_t at) { return base::load_be<uint64_t>(from.data() + at); };
    return Header{number(number_at),
                  number(oldest_at),
                  number(synced_at),
                  number(writer_id_at),
                  number(previous_writer_id_at),
                  number(file_id_at)};
}

uint64_t peek_size(base::View from) {
    return header_bytes + uint64_t{base::load_be<uint32_t>(from.data() + size_at)};
}

std::vector<uint64_t> suspect_bits(base::View from) {
    std::vector<uint64_t> out;
    for (uint64_t bit = size_at * 8; bit < header_bytes * 8; ++bit) out.push_back(bit);
    const uint64_t size = peek_size(from);
    if (size > from.size()) return out;
    const base::View covered = from.subspan(format_at, size - format_at);
    const uint32_t difference =
        base::crc32c(covered) ^ base::load_be<uint32_t>(from.data() + checksum_at);
    if (std::has_single_bit(difference)) {
        for (uint64_t bit = checksum_at * 8; bit < format_at * 8; ++bit) out.push_back(bit);
    } else if (const auto bit = find_flipped_bit(difference, covered.size() * 8)) {
        out.push_back(format_at * 8 + *bit);
    }
    return out;
}

base::Result<std::optional<Frame>> parse_frame(base::View from) {
    const auto header = peek_header(from);
    if (!header) return std::optional<Frame>();
    const uint64_t size = peek_size(from);
    if (size > from.size()) return std::optional<Frame>();
    const auto checksum = base::load_be<uint32_t>(from.data() + checksum_at);
    if (base::crc32c(from.subspan(format_at, size - format_at)) != checksum)
        return std::optional<Frame>();
    const auto format = base::load_be<uint32_t>(from.data() + format_at);
    // A clean shutdown with a journal leaves the file behind, though nothing in it is needed.
    if (format != frame_format)
        return base::precondition("the journal has format " + std::to_string(format) +
                                  ", this version reads " + std::to_string(frame_format) +
                                  ": start the version that wrote it with "
                                  "log.sync.method=partition, and stop it in order");
    std::optional<Frame> frame(std::in_place);
    frame->header = *header;
    frame->size = round_to_blocks(size);
    for (Decoder in(base::as_text(from.subspan(header_bytes, size - header_bytes))); !in.done();) {
        const auto entry = take_entry(in);
        if (!entry)
            return base::data_loss("frame " + std::to_string(frame->header.number) +
                                   " of the journal has an entry that makes no sense");
        frame->entries.push_back(*entry);
    }
    return frame;
}

bool all_batches_valid(base::View batches) {
    while (!batches.empty()) {
        const auto batch = kafka::take_batch(batches);
        if (!batch || !batch->crc_ok()) return false;
    }
    return true;
}

uint64_t frame_size(size_t entries, uint64_t bytes) {
    return round_to_blocks(header_bytes + entries * entry_header_bytes + bytes);
}

FrameWriter::FrameWriter(uint64_t expected_size) {
    bytes_.reserve(expected_size);
    bytes_.resize(header_bytes);
}

bool FrameWriter::empty() const { return bytes_.size() == header_bytes; }

uint64_t FrameWriter::size() const { return round_to_blocks(bytes_.size()); }

base::MutableView FrameWriter::add(const base::TopicPartition& id, base::Offset segment,
                                   uint64_t position, uint64_t size) {
    CHECK(size <= std::numeric_limits<uint32_t>::max());
    put(bytes_, segment_kind, id);
    put<int64_t>(bytes_, segment);
    put<uint64_t>(bytes_, position);
    put<uint32_t>(bytes_, static_cast<uint32_t>(size));
    const size_t at = bytes_.size();
    bytes_.resize(at + size);
    return base::MutableView(bytes_).subspan(at);
}

void FrameWriter::forget(const base::TopicPartition& id) { put(bytes_, forget_kind, id); }

base::View FrameWriter::finish(const Header& header) {
    const size_t size = bytes_.size();
    bytes_.resize(round_to_blocks(size));
    std::byte* to = bytes_.data();
    base::store_be<uint32_t>(to + format_at, frame_format);
    base::store_be<uint64_t>(to + number_at, header.number);
    base::store_be<uint64_t>(to + oldest_at, header.oldest);
    base::store_be<uint64_t>(to + synced_at, header.synced);
    base::store_be<uint64_t>(to + writer_id_at, header.writer_id);
    base::store_be<uint64_t>(to + previous_writer_id_at, header.previous_writer_id);
    base::store_be<uint64_t>(to + file_id_at, header.file_id);
    base::store_be<uint32_t>(to + size_at, static_cast<uint32_t>(size - header_bytes));
    const auto checksum = base::crc32c(base::View(bytes_).subspan(format_at, size - format_at));
    base::store_be<uint32_t>(to + checksum_at, checksum);
    return bytes_;
}

}  // namespace storage::journal
