#include "storage/transactions.h"

#include <algorithm>

#include "common/kafka/records/markers.h"
#include "storage/claims.h"

namespace storage {

void UnreplicatedMarkers::add(const Entry& entry) {
    // The new entry subsumes those that began later: it starts lower and is released later.
    while (!entries_.empty() && entries_.back().first > entry.first) entries_.pop_back();
    entries_.push_back(entry);
    if (entries_.size() <= max_entries) return;
    constexpr auto pairs = static_cast<ptrdiff_t>(max_entries / 4);
    for (ptrdiff_t i = 0; i < pairs; ++i) {
        entries_[i] = {entries_[2 * i].first, entries_[2 * i + 1].marker};
    }
    entries_.erase(entries_.begin() + pairs, entries_.begin() + 2 * pairs);
}

void UnreplicatedMarkers::replicated_to(base::Offset high_watermark) {
    entries_.erase(entries_.begin(),
                   std::ranges::lower_bound(entries_, high_watermark, {}, &Entry::marker));
}

base::Offset UnreplicatedMarkers::first(base::Offset high_watermark) const {
    const auto at = std::ranges::lower_bound(entries_, high_watermark, {}, &Entry::marker);
    return at == entries_.end() ? std::numeric_limits<base::Offset>::max() : at->first;
}

bool UnreplicatedMarkers::valid(const std::vector<Entry>& entries) {
    Entry last{-1, -1};
    for (const Entry& e : entries) {
        if (e.first <= last.first || e.marker <= last.marker || e.first >= e.marker) return false;
        last = e;
    }
    return true;
}

void record_batch(Producers& producers, EndedTransactions& ended, const kafka::BatchView& batch,
                  base::TimestampMs now) {
    if (!batch.has_producer()) return;
    // An unclean leader had copied more than this replica, which has to forget these as well.
    if (batch.leader_epoch() < producers.promotion_epoch()) producers = producers.promoted(-1);
    if (!batch.control()) {
        producers.record(claim_of(batch), place_of(batch), now);
        return;
    }
    const auto marker = kafka::parse_marker(batch);
    if (!marker) return;
    const auto first = producers.record_marker(*marker, batch.max_timestamp(), now);
    if (first < 0) return;
    ended.unreplicated.add({first, batch.base_offset()});
    if (!marker->committed) ended.aborted.add({marker->producer, first, batch.base_offset()});
}

}  // namespace storage
