#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/batch_bytes.h"
#include "common/kafka/records/builder.h"

/// Bytes for tests.
namespace kafka {

inline constexpr Codec all_codecs[] = {Codec::none, Codec::gzip, Codec::snappy, Codec::lz4,
                                       Codec::zstd};

/// `size` bytes that compress somewhat, the same for the same seed.
inline base::Bytes sample_text(size_t size, uint64_t seed = 1) {
    base::Bytes out;
    out.reserve(size);
    for (uint64_t x = seed * 0x9e3779b97f4a7c15ull + 1; out.size() < size;) {
        x ^= x << 13;
        x ^= x >> 7;
        x ^= x << 17;
        // A few letters, so that codecs find something to do.
        for (int i = 0; i < 8 && out.size() < size; ++i) {
            out.push_back(static_cast<std::byte>('a' + ((x >> (8 * i)) & 7)));
        }
    }
    return out;
}

/// A batch of `count` records with keys "k0", "k1", … and values of `value_size` bytes.
inline base::Bytes sample_batch(int count, size_t value_size = 20,
                                const BatchBuilder::Options& options = {},
                                base::TimestampMs timestamp = 1'700'000'000'000) {
    BatchBuilder builder(options);
    for (int i = 0; i < count; ++i) {
        const auto key = "k" + std::to_string(i);
        const auto value = sample_text(value_size, static_cast<uint64_t>(i) + 1);
        builder.add({.timestamp = timestamp + i, .key = base::as_bytes(key), .value = value});
    }
    return std::move(builder).build();
}

/// A batch with its header and its records apart, these in pieces of that size, and each in memory
/// of its own.
class BatchInPieces {
  public:
    BatchInPieces(base::View whole, size_t size)
        : header_(whole.begin(), whole.begin() + batch_header_size) {
        for (size_t at = batch_header_size; at < whole.size(); at += size) {
            const auto piece = whole.subspan(at, std::min(size, whole.size() - at));
            memory_.emplace_back(piece.begin(), piece.end());
        }
        records_.assign(memory_.begin(), memory_.end());
    }
    BatchInPieces(const BatchInPieces&) = delete;

    BatchBytes bytes() { return {header_, records_}; }

  private:
    base::Bytes header_;
    std::vector<base::Bytes> memory_;
    std::vector<base::View> records_;
};

}  // namespace kafka
