#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/endian.h"
#include "common/base/ids.h"

namespace kafka {

/// Calls `visit(topic, partition)` for each partition in a consumer's assignment: a version, then
/// topics with their partitions. Returns false if the bytes are malformed or belong to another
/// protocol; the caller must then discard what was visited. See ConsumerProtocolAssignment.json in
/// https://github.com/apache/kafka.
template <class Visit>
bool read_assignment(base::View in, Visit visit) {
    constexpr size_t max_name_size = 249;  // callers may copy the topic name for each partition
    bool truncated = false;
    const auto number = [&]<class I>(I) -> I {
        if (in.size() < sizeof(I)) {
            truncated = true;
            return 0;
        }
        const I value = base::load_be<I>(in.data());
        in = in.subspan(sizeof(I));
        return value;
    };
    number(int16_t{});  // version
    for (int32_t topics = number(int32_t{}); topics > 0 && !truncated; --topics) {
        const auto length = static_cast<size_t>(std::max<int16_t>(0, number(int16_t{})));
        if (length > std::min(in.size(), max_name_size)) return false;
        const std::string_view name = base::as_text(in.first(length));
        in = in.subspan(length);
        for (int32_t partitions = number(int32_t{}); partitions > 0 && !truncated; --partitions) {
            const auto index = number(int32_t{});
            if (!truncated) visit(name, base::PartitionIndex{index});
        }
    }
    return !truncated;
}

/// All partitions of an assignment; empty if it is malformed.
inline std::vector<std::pair<std::string, base::PartitionIndex>> assigned_partitions(
    base::View in) {
    std::vector<std::pair<std::string, base::PartitionIndex>> out;
    const bool valid =
        read_assignment(in, [&out](std::string_view topic, base::PartitionIndex partition) {
            out.emplace_back(topic, partition);
        });
    if (!valid) out.clear();
    return out;
}

}  // namespace kafka
