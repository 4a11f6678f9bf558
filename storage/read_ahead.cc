#include "storage/read_ahead.h"

#include <algorithm>
#include <utility>

namespace storage {

void ReadAhead::add_if_missing(const std::shared_ptr<const io::File>& file, uint64_t position,
                               uint64_t size) {
    constexpr uint64_t max_ahead_bytes = uint64_t{4} << 20;
    if (file->is_cached(position, size)) return;
    const uint64_t ahead = extent_ == Extent::records ? std::min(size, max_ahead_bytes) : 0;
    add([file, position, size, ahead] { file->cache(position, size, ahead); });
}

void ReadAhead::run() {
    for (auto& step : std::exchange(steps_, {})) step();
}

}  // namespace storage
