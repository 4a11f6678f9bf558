#include "controller/decisions/clocks.h"

#include <algorithm>
#include <cstdlib>

#include "common/base/check.h"
#include "common/base/trusted_time.h"

namespace controller {

void Clocks::report(base::BrokerId id, base::TimestampMs wall, base::InstantMs now) {
    std::erase_if(readings_, [&](const auto& node) { return now - node.second.at > max_age_ms; });
    readings_[id] = {std::clamp<base::TimestampMs>(wall, 0, INT64_MAX / 4) - now, now};
}

std::vector<base::TimestampMs> Clocks::sorted_offsets() const {
    CHECK(!readings_.empty());
    std::vector<base::TimestampMs> offsets;
    offsets.reserve(readings_.size());
    for (const auto& [id, reading] : readings_) offsets.push_back(reading.offset);
    std::ranges::sort(offsets);
    return offsets;
}

Clocks::ClusterTime Clocks::cluster_time(size_t nodes, base::InstantMs now) const {
    const auto offsets = sorted_offsets();
    const bool by_majority = 2 * offsets.size() > nodes;
    return {now + offsets[by_majority ? (offsets.size() - 1) / 2 : 0], by_majority};
}

base::TimestampMs Clocks::latest_cluster_time(size_t nodes, base::InstantMs now) const {
    const auto offsets = sorted_offsets();
    return now + (2 * offsets.size() > nodes ? offsets[offsets.size() / 2] : offsets.back());
}

std::vector<std::string> Clocks::problems(size_t nodes) const {
    std::vector<std::string> out;
    if (readings_.empty()) return out;
    const base::TimestampMs cluster_offset = cluster_time(nodes, 0).time;
    for (const auto& [id, reading] : readings_) {
        const auto ahead = reading.offset - cluster_offset;
        if (std::abs(ahead) <= base::TrustedTime::small_jump_ms) continue;
        out.push_back("the clock of node " + std::to_string(id.value) + " is " +
                      std::to_string((std::abs(ahead) + 500) / 1000) +
                      (ahead > 0 ? " s ahead of" : " s behind") + " the cluster's");
    }
    return out;
}

}  // namespace controller
