#include "services/groups/pending_offsets.h"

#include <algorithm>

#include "common/base/check.h"

namespace groups {

void PendingOffsets::unindex(base::ProducerId producer, const OffsetKey& key) {
    --size_;
    const auto it = keys_by_producer_.find(producer);
    CHECK(it != keys_by_producer_.end());
    it->second.erase(key);
    if (it->second.empty()) keys_by_producer_.erase(it);
}

void PendingOffsets::add(base::ProducerId producer, const OffsetKey& key, OffsetCommitValue value) {
    auto& entries = entries_[key];
    if (keys_by_producer_[producer].insert(key).second) ++size_;
    else std::erase_if(entries, [producer](const Entry& e) { return e.producer == producer; });
    entries.push_back({producer, std::move(value)});
}

void PendingOffsets::drop(const OffsetKey& key) {
    const auto node = entries_.extract(key);
    if (node.empty()) return;
    for (const auto& entry : node.mapped()) unindex(entry.producer, key);
}

std::vector<std::pair<OffsetKey, std::optional<OffsetCommitValue>>> PendingOffsets::end(
    base::ProducerId producer, bool committed) {
    std::vector<std::pair<OffsetKey, std::optional<OffsetCommitValue>>> ended;
    const auto keys = keys_by_producer_.find(producer);
    if (keys == keys_by_producer_.end()) return ended;
    // Iterates over a copy, because unindex() erases from the set.
    for (const auto& key : std::set<OffsetKey>(keys->second)) {
        const auto it = entries_.find(key);
        CHECK(it != entries_.end());
        auto& entries = it->second;
        const auto own = std::ranges::find(entries, producer, &Entry::producer);
        CHECK(own != entries.end());
        std::optional<OffsetCommitValue> effective;
        if (committed) effective = std::move(own->value);
        const auto first = committed ? entries.begin() : own;
        for (auto dropped = first; dropped <= own; ++dropped) unindex(dropped->producer, key);
        entries.erase(first, own + 1);
        if (entries.empty()) entries_.erase(it);
        ended.emplace_back(key, std::move(effective));
    }
    return ended;
}

std::span<const PendingOffsets::Entry> PendingOffsets::of(const OffsetKey& key) const {
    const auto it = entries_.find(key);
    return it == entries_.end() ? std::span<const Entry>() : it->second;
}

}  // namespace groups
