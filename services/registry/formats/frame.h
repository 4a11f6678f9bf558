#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/endian.h"

namespace registry {

/// Serializers put a zero byte and the schema's id, big-endian, before a key or value.
inline constexpr size_t kFrameBytes = 5;

struct Framed {
    int32_t schema_id = 0;
    base::View payload;
};

/// Nothing if `bytes` don't start with a frame.
inline std::optional<Framed> read_frame(base::View bytes) {
    if (bytes.size() < kFrameBytes || bytes[0] != std::byte{0}) return std::nullopt;
    return Framed{base::load_be<int32_t>(bytes.data() + 1), bytes.subspan(kFrameBytes)};
}

inline base::Bytes with_frame(int32_t schema_id, base::View payload) {
    base::Bytes bytes(kFrameBytes + payload.size());
    base::store_be(bytes.data() + 1, schema_id);
    std::copy(payload.begin(), payload.end(), bytes.begin() + kFrameBytes);
    return bytes;
}

}  // namespace registry
