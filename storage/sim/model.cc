#include <algorithm>
#include <map>

#include "storage/sim/log_sim.h"
#include "storage/transactions.h"

namespace storage {

base::Offset LogModel::boundary(base::Offset offset) const {
    base::Offset at = origin;
    for (const auto& b : batches) {
        if (b.next > offset) break;
        at = b.next;
    }
    return at;
}

void LogModel::cut_back(base::Offset to) {
    while (!batches.empty() && batches.back().next > to) batches.pop_back();
    acked = std::min(acked, end());
    written = std::min(written, end());
    high_watermark = std::min(high_watermark, end());
}

LogModel LogModel::emptied() const {
    Producers known = producers(end());
    known.forget_transactions();
    return {.origin = start,
            .before = std::move(known),
            .start = start,
            .acked = start,
            .written = start,
            .high_watermark = std::min(high_watermark, start)};
}

Producers LogModel::producers(base::Offset to) const {
    Producers out = before;
    EndedTransactions ended;
    for (const auto& b : batches) {
        if (b.next <= to) record_batch(out, ended, kafka::BatchView(b.bytes), -1);
    }
    return out;
}

std::vector<LogModel::Transaction> LogModel::transactions() const {
    std::map<int64_t, AbortedTransaction> open;
    for (const auto& [id, state] : before.states()) {
        if (state.current_transaction_start >= 0)
            open[id.value] = {id, state.current_transaction_start, -1};
    }
    std::vector<Transaction> out;
    for (const auto& b : batches) {
        const kafka::BatchView batch(b.bytes);
        if (!batch.transactional()) continue;
        const auto id = batch.producer_id();
        const auto marker = kafka::parse_marker(batch);
        if (!marker) {
            open.try_emplace(id.value, AbortedTransaction{id, b.first, -1});
        } else if (const auto ended = open.extract(id.value)) {
            out.push_back({{id, ended.mapped().first, b.first}, marker->committed});
        }
    }
    for (const auto& [id, place] : open) out.push_back({place});
    return out;
}

base::Offset LogModel::last_stable_offset(base::Offset high_watermark) const {
    base::Offset stable = high_watermark;
    for (const auto& t : transactions()) {
        if (t.place.marker >= 0 && t.place.marker < high_watermark) continue;
        stable = std::min(stable, std::max(t.place.first, start));
    }
    return stable;
}

std::vector<AbortedTransaction> LogModel::aborted(base::Offset from, base::Offset to) const {
    std::vector<AbortedTransaction> out;
    for (const auto& t : transactions()) {
        if (t.committed || t.place.marker < from || t.place.first >= to) continue;
        out.push_back(t.place);
    }
    std::ranges::sort(out, {}, &AbortedTransaction::first);
    return out;
}

Lineage LogModel::lineage() const {
    Lineage out;
    for (const auto& b : batches) out.assign(kafka::BatchView(b.bytes).leader_epoch(), b.first);
    out.cut_front(start);
    out.cut_back(end());
    return out;
}

base::Bytes LogModel::expected_read(base::Offset from, base::Offset limit, uint32_t most,
                                    bool at_least_one, base::Offset& next) const {
    base::Bytes out;
    next = from;
    limit = std::min(limit, end());
    if (from >= limit) return out;
    for (const auto& b : batches) {
        if (b.next <= from) continue;
        const bool fits = out.size() + b.bytes.size() <= most || (out.empty() && at_least_one);
        if (b.next > limit || !fits) break;
        out.insert(out.end(), b.bytes.begin(), b.bytes.end());
        next = b.next;
    }
    return out;
}

std::optional<LogModel::Record> LogModel::find(std::optional<base::TimestampMs> target,
                                               base::Offset limit) const {
    std::optional<Record> found;
    for (const auto& b : batches) {
        for (const auto& r : b.records) {
            if (r.offset < start || r.offset >= limit) continue;
            if (target && r.timestamp >= *target) return r;
            if (!target && r.timestamp >= 0 && (!found || r.timestamp > found->timestamp)) {
                found = r;
            }
        }
    }
    return found;
}

}  // namespace storage
