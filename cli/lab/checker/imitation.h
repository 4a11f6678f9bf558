#pragma once
#include <cstdint>

#include "common/base/bytes.h"

namespace lab {

/// Fills `to` with bytes that look like one of Moldau's stored formats and have valid checksums:
/// journal frames, record batches or index heads, as `variant` chooses. They repeat with an odd
/// period, so a long value has one at every alignment.
void imitate_formats(base::MutableView to, uint64_t variant);

/// The variant with the shortest period: a journal frame of an unknown format every 7 bytes.
inline constexpr uint64_t dense_frames = 0;

}  // namespace lab
