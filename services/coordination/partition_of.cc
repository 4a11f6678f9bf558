#include "services/coordination/partition_of.h"

#include <limits>

#include "common/base/check.h"

namespace coordination {

namespace {

/// Calls `unit` for each UTF-16 code unit of a UTF-8 text, as Java would store it.
void for_each_utf16(std::string_view text, auto&& unit) {
    for (size_t i = 0; i < text.size();) {
        const auto lead = static_cast<unsigned char>(text[i]);
        const size_t size = lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
        uint32_t point = size == 1 ? lead : lead & (0xffu >> (size + 1));
        for (size_t k = 1; k < size && i + k < text.size(); ++k)
            point = point << 6 | (static_cast<unsigned char>(text[i + k]) & 0x3fu);
        i += size;
        if (point < 0x10000) {
            unit(point);
        } else {
            unit(0xd800 + ((point - 0x10000) >> 10));
            unit(0xdc00 + ((point - 0x10000) & 0x3ff));
        }
    }
}

}  // namespace

int32_t partition_of(std::string_view id, int32_t partitions) {
    CHECK(partitions > 0);
    uint32_t hash = 0;
    for_each_utf16(id, [&](uint32_t unit) { hash = 31 * hash + unit; });
    auto h = static_cast<int32_t>(hash);
    // As in Kafka's Utils.abs, the minimum integer maps to 0.
    if (h == std::numeric_limits<int32_t>::min()) h = 0;
    return (h < 0 ? -h : h) % partitions;
}

}  // namespace coordination
