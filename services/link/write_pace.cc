#include "services/link/write_pace.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"

namespace links {

void WritePace::Topic::observe(uint64_t sum, base::InstantMs now) {
    if (sum != sum_of_ends) {
        const int64_t pause_ms = now - moved_at;
        // A topic that has moved at every observation had no pause.
        if (has_moved && seen_at > moved_at && pause_ms <= max_pause_ms) {
            while (!pauses.empty() && pauses.back().ms <= pause_ms) pauses.pop_back();
            pauses.push_back({now, pause_ms});
        }
        sum_of_ends = sum;
        moved_at = now;
        has_moved = true;
    }
    seen_at = now;
    while (!pauses.empty() && now - pauses.front().ended_at > pause_memory_ms) pauses.pop_front();
}

void WritePace::observe(const CopiedRanges& copies, base::InstantMs now) {
    std::map<std::string, std::optional<uint64_t>> sums;  // nullopt: an end is unknown
    for (const auto& [partition, range] : copies) {
        auto& sum = sums.try_emplace(partition.topic, 0).first->second;
        if (range.end < 0) sum.reset();
        if (sum) *sum += static_cast<uint64_t>(range.end);
    }
    for (const auto& [name, sum] : sums) {
        if (!sum) continue;
        const Topic first{.first_seen_at = now, .moved_at = now, .sum_of_ends = *sum};
        topics_.try_emplace(name, first).first->second.observe(*sum, now);
    }
    std::erase_if(
        topics_, [now](const auto& topic) { return now - topic.second.seen_at > pause_memory_ms; });
}

Notes WritePace::obstacles(const Promotion& promotion, const SyncedPositions& positions) const {
    Notes out;
    for (const auto& promoted : promotion.topics) {
        const std::string& name = promoted->name;
        const auto found = topics_.find(name);
        const Topic topic = found == topics_.end() ? Topic{} : found->second;
        const int64_t still_ms = topic.seen_at - topic.moved_at;
        if (!topic.pauses.empty() && still_ms < topic.pauses.front().ms * 3 / 2)
            out.add(absl::StrCat("written at the source with pauses of about ",
                                 (topic.pauses.front().ms + 999) / 1000, " s"),
                    name);
        else if (topic.seen_at - topic.first_seen_at < max_pause_ms &&
                 still_ms < unknown_pace_quiet_ms)
            out.add("waiting to see whether a slow producer writes", name);
        const auto reader = positions.readers_behind.find(name);
        if (reader != positions.readers_behind.end())
            out.add("groups with members at the source that have not committed the end",
                    reader->second);
    }
    return out;
}

}  // namespace links
