// Compares a log's transaction rows with its batches.
#include <algorithm>

#include "storage/cleaner/sim_workload.h"

namespace storage::cleaner {

namespace {

/// The transactions of a log, derived from its batches alone.
struct Transactions {
    struct Batch {
        base::ProducerId producer;
        base::Offset offset = 0;
        base::Offset marker = -1;  // the producer's next; -1: none
        bool aborted = false;
    };
    std::vector<Batch> batches;  // only transactional ones
    std::map<base::Offset, base::ProducerId> abort_markers;

    void add(const kafka::BatchView& batch) {
        if (!batch.transactional()) return;
        if (!batch.control()) return batches.push_back({batch.producer_id(), batch.base_offset()});
        const bool aborted = !kafka::parse_marker(batch)->committed;
        if (aborted) abort_markers.emplace(batch.base_offset(), batch.producer_id());
        for (Batch& b : batches)
            if (b.producer == batch.producer_id() && b.marker < 0)
                b = {b.producer, b.offset, batch.base_offset(), aborted};
    }
};

base::Result<Transactions> read_transactions(const PartitionLog& log) {
    Transactions out;
    for (base::Offset at = log.start(); at < log.end();) {
        ASSIGN_OR_RETURN(const LogRead read, log.read(at, log.end(), 1 << 20, true));
        for (const auto& slice : read.slices) {
            base::Bytes bytes(slice.size);
            RETURN_IF_ERROR(slice.file->read_at(slice.position, bytes).status());
            base::View rest = bytes;
            while (const auto batch = kafka::take_batch(rest)) out.add(*batch);
        }
        at = read.next;
    }
    return out;
}

/// Returns an empty string if a reader that starts at this batch learns its transaction's state.
std::string fault_of(const PartitionLog& log, const Transactions::Batch& batch) {
    if (batch.marker < 0) {
        const auto& states = log.producers().states();
        const auto it = states.find(batch.producer);
        const auto first = it == states.end() ? -1 : it->second.current_transaction_start;
        return first >= 0 && first <= batch.offset ? "" : "has no marker, and is not open";
    }
    const base::Offset from = std::max(batch.offset, log.start());
    const auto aborted = log.aborted(from, from + 1).run();
    if (!aborted.ok()) return base::message(aborted.status());
    const bool listed = std::ranges::any_of(
        *aborted, [&](const AbortedTransaction& t) { return t.producer == batch.producer; });
    if (listed == batch.aborted) return "";
    return listed ? "was committed, and is listed as aborted" : "was aborted, and is not listed";
}

/// The marker offset of the transaction that has a batch at `first`, if it has ended.
std::optional<base::Offset> marker_offset(const Model& history, base::Offset first) {
    int transaction = -1;
    for (const auto& b : history.batches) {
        if (b.first == first) transaction = b.transaction;
        if (b.entries.empty() && b.transaction == transaction) return b.first;
    }
    return std::nullopt;
}

}  // namespace

void Workload::check_rows(const PartitionLog& log, const Model& history) {
    const auto found = read_transactions(log);
    if (absl::IsUnavailable(found.status())) return;  // the power is off
    if (!found.ok()) return fail("read: " + base::message(found.status()));
    for (const auto& batch : found->batches)
        if (const auto fault = fault_of(log, batch); !fault.empty())
            return fail("the transaction at " + std::to_string(batch.offset) + " " + fault);
    const auto aborted = log.aborted(log.start(), log.end()).run();
    if (!aborted.ok()) return fail("aborted: " + base::message(aborted.status()));
    for (const AbortedTransaction& t : *aborted) {
        const auto marker = found->abort_markers.find(t.marker);
        if (marker == found->abort_markers.end() || marker->second != t.producer)
            return fail("an aborted range has no marker at " + std::to_string(t.marker));
    }
    for (const auto& [id, state] : log.producers().states()) {
        const base::Offset first = state.current_transaction_start;
        if (first >= 0 && marker_offset(history, first).value_or(log.end()) < log.end())
            return fail("the transaction at " + std::to_string(first) + " has ended, and is open");
    }
}

}  // namespace storage::cleaner
