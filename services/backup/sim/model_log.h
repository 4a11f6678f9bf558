#pragma once
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/markers.h"

namespace backup::sim {

/// The records that a consumer gets, by offset; or for a compacted topic the last values, by key.
using Contents = std::map<int64_t, int64_t>;

/// A partition with one record a batch.
struct ModelLog {
    struct Entry {
        enum class Kind : uint8_t { value, tombstone, commit, abort };
        Kind kind = Kind::value;
        int64_t key = 0;
        int64_t value = 0;
        int64_t producer = -1;  // of a transaction
        base::LeaderEpoch epoch = 0;
        std::optional<Kind> outcome = {};  // of its transaction, once it is tiered
    };

    void append(Entry entry) {
        entry.epoch = epoch;
        entries[end++] = entry;
    }
    void trim(base::Offset to) {
        start = std::max(start, to);
        local_start = std::max(local_start, start);
        entries.erase(entries.begin(), entries.lower_bound(start));
    }
    void truncate(base::Offset to) {
        end = std::max(to, start);
        entries.erase(entries.lower_bound(end), entries.end());
    }
    /// Stops at an open transaction.
    void tier_up_to(base::Offset to) {
        for (auto at = entries.lower_bound(local_start); local_start < to; ++at, ++local_start) {
            const auto marker = std::find_if(at, entries.end(), [&](const auto& later) {
                return later.second.kind != Entry::Kind::value &&
                       later.second.producer == at->second.producer;
            });
            if (marker == entries.end()) return;
            at->second.outcome = marker->second.kind;
        }
    }
    /// Tombstones go only in a later pass than the values that they delete.
    void compact(bool settles) {
        if (settles) purged = cleaned;
        std::map<int64_t, base::Offset> last;
        for (const auto& [offset, entry] : entries) last[entry.key] = offset;
        std::erase_if(entries, [&](const auto& one) {
            return last[one.second.key] != one.first ||
                   (one.second.kind == Entry::Kind::tombstone && one.first < purged);
        });
        cleaned = end;
    }

    Contents contents() const {
        Contents out;
        std::map<int64_t, Contents> open;
        for (const auto& [offset, entry] : entries) {
            if (entry.kind == Entry::Kind::commit) out.merge(open[entry.producer]);
            if (entry.kind == Entry::Kind::abort) open.erase(entry.producer);
            if (entry.kind == Entry::Kind::tombstone) out.erase(entry.key);
            if (entry.kind != Entry::Kind::value || entry.outcome == Entry::Kind::abort) continue;
            const bool is_open = entry.producer >= 0 && !entry.outcome;
            (is_open ? open[entry.producer] : out)[is_compacted ? entry.key : offset] = entry.value;
        }
        return out;
    }

    /// An empty batch stands for removed ones at the end.
    base::Bytes read(base::Offset from, int max_batches) const {
        auto entry = entries.lower_bound(from);
        if (entry == entries.end() && from < end)
            return kafka::BatchBuilder({.base_offset = end - 1, .leader_epoch = epoch}).build();
        base::Bytes out;
        for (; entry != entries.end() && max_batches-- > 0; ++entry) {
            base::Bytes batch = batch_of(entry->second);
            kafka::BatchEditor(batch).set_base_offset(entry->first);
            kafka::BatchEditor(batch).set_leader_epoch(entry->second.epoch);
            out.insert(out.end(), batch.begin(), batch.end());
        }
        return out;
    }

    static base::Bytes batch_of(const Entry& entry) {
        if (entry.kind == Entry::Kind::commit || entry.kind == Entry::Kind::abort)
            return kafka::build_marker({{entry.producer}, 0, 0, entry.kind == Entry::Kind::commit},
                                       0);
        kafka::BatchBuilder builder(
            {.producer_id = {entry.producer}, .transactional = entry.producer >= 0});
        const std::string key = std::to_string(entry.key), value = std::to_string(entry.value);
        builder.add({.timestamp = 0,
                     .key = base::as_bytes(key),
                     .value = entry.kind == Entry::Kind::value
                                  ? std::optional(base::as_bytes(value))
                                  : std::nullopt});
        return std::move(builder).build();
    }

    std::map<base::Offset, Entry> entries;
    base::Offset start = 0;
    base::Offset local_start = 0;
    base::Offset end = 0;
    base::Offset cleaned = 0;
    base::Offset purged = 0;
    base::LeaderEpoch epoch = 0;
    base::BrokerId leader{0};
    bool is_compacted = false;
};

}  // namespace backup::sim
