#include "cli/lab/checker/imitation.h"

#include <algorithm>
#include <array>

#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "common/kafka/records/builder.h"

namespace lab {
namespace {

// The layouts are those of docs/storage-format.md, spelled out here as any producer could do.

/// Repeated, these bytes are overlapping frames: 0x16d is both the size of the entries (bytes 56
/// to 59) and the CRC-32C of the frame. The last three bytes were solved for that.
base::Bytes overlapping_frames() {
    base::Bytes out(7);
    base::store_be<uint32_t>(out.data() + 3, 0xa51175);
    base::store_be<uint32_t>(out.data(), 0x16d);
    return out;
}

/// A frame without entries that claims to be far ahead of all real ones.
base::Bytes future_frame() {
    constexpr uint64_t number = uint64_t{1} << 40;
    base::Bytes out(60);
    base::store_be<uint32_t>(out.data() + 4, 1);
    for (const size_t at : {8U, 16U, 24U}) base::store_be<uint64_t>(out.data() + at, number);
    base::store_be<uint32_t>(out.data(), base::crc32c(base::View(out).subspan(4)));
    return out;
}

base::Bytes record_batch() {
    kafka::BatchBuilder builder;
    builder.add(0, "key", "imitation");
    return std::move(builder).build();
}

/// The index head of an empty segment.
base::Bytes index_head() {
    base::Bytes out(72);
    std::ranges::copy(base::as_bytes("MIDX"), out.begin());
    base::store_be<uint32_t>(out.data() + 4, 1);
    base::store_be<uint32_t>(out.data() + 68, base::crc32c(base::View(out).first(68)));
    return out;
}

base::Bytes with_odd_size(base::Bytes bytes) {
    bytes.resize(bytes.size() | 1U);
    return bytes;
}

}  // namespace

void imitate_formats(base::MutableView to, uint64_t variant) {
    static const std::array patterns{overlapping_frames(), with_odd_size(future_frame()),
                                     with_odd_size(record_batch()), with_odd_size(index_head())};
    const base::Bytes& pattern = patterns[variant % patterns.size()];
    const uint64_t shift = variant / patterns.size();
    for (size_t i = 0; i < to.size(); ++i) to[i] = pattern[(shift + i) % pattern.size()];
}

}  // namespace lab
