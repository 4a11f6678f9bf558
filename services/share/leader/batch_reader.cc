#include "services/share/leader/batch_reader.h"

#include <algorithm>
#include <utility>

#include "replication/partition.h"

namespace share {

namespace {

/// Bounds the time of one turn in a long run of aborted or empty batches.
constexpr size_t kMaxSkippedBatches = 1000;
constexpr base::Offset kAbortedWindowOffsets = 5000;

std::pair<base::ProducerId, base::Offset> producer_and_marker(
    const storage::AbortedTransaction& transaction) {
    return {transaction.producer, transaction.marker};
}

}  // namespace

kafka::Outcome<storage::LogRead> read_stored(const replication::Partition& partition,
                                             base::Offset from, uint32_t max_bytes) {
    if (!partition.tier().has_only(from)) return partition.held(from, max_bytes);
    return partition.tier().read(from, partition.log().end(), max_bytes, true);
}

AbortedWindow::AbortedWindow(base::Offset from, base::Offset to,
                             std::vector<storage::AbortedTransaction> transactions)
    : from_(from), to_(to), transactions_(std::move(transactions)) {
    std::ranges::sort(transactions_, {}, producer_and_marker);
}

bool AbortedWindow::is_aborted(base::ProducerId producer, base::Offset offset) const {
    const auto next = std::ranges::lower_bound(transactions_, std::pair(producer, offset), {},
                                               producer_and_marker);
    return next != transactions_.end() && next->producer == producer && next->first <= offset;
}

base::Result<AbortedWindow> AbortedLookup::run() && {
    ASSIGN_OR_RETURN(auto transactions, std::move(search).run());
    return AbortedWindow(from, to, std::move(transactions));
}

BatchReader::BatchReader(const replication::Partition& partition, const Limits& limits,
                         AbortedWindow& aborted)
    : partition_(partition),
      limits_(limits),
      end_(partition.readable_end(limits.committed)),
      aborted_(aborted) {}

std::optional<LogBatch> BatchReader::read(base::Offset offset) {
    if (offset >= end_ || skipped_ >= kMaxSkippedBatches) return std::nullopt;
    const storage::Scan* scan = seek(offset);
    if (scan == nullptr || scan->header().next_offset() > end_) return std::nullopt;
    const kafka::BatchView& header = scan->header();
    // The tier passes over batches without records.
    if (header.base_offset() > offset) return LogBatch{header.base_offset() - 1, false};
    bool deliverable = header.count() > 0 && !header.control();
    if (deliverable && limits_.committed && header.transactional()) {
        if (!aborted_.covers(offset) && !load_aborted(offset)) return std::nullopt;
        deliverable = !aborted_.is_aborted(header.producer_id(), offset);
    }
    const bool fits = uint64_t{bytes} + scan->size() <= limits_.max_bytes;
    const bool may_exceed = limits_.at_least_one && bytes == 0;
    if (deliverable && !fits && !may_exceed) return std::nullopt;
    // Clients skip markers, and sending one costs less than starting another slice after it.
    if (deliverable || (header.control() && fits && continues_slices(*scan))) add_to_slices(*scan);
    if (!deliverable) ++skipped_;
    return LogBatch{header.last_offset(), deliverable};
}

const storage::Scan* BatchReader::seek(base::Offset offset) {
    if (!scan_ || scan_->header().next_offset() != offset ||
        scan_->end() == scanned_.position + scanned_.size) {
        auto found = read_stored(partition_, offset, scan_bytes);
        if (!found.ok()) error = found.error();
        if (!found.ok() || found->slices.empty()) return nullptr;
        scan_.reset();
        scanned_ = std::move(found->slices.front());
        scan_.emplace(*scanned_.file, scanned_.position, scanned_.position + scanned_.size,
                      storage::Scan::Depth::headers);
    }
    const auto more = scan_->next();
    if (more.ok()) return &*scan_;
    partition_.suspect(offset);
    error = kafka::Error{kafka::ErrorCode::kafka_storage_error, base::message(more.status())};
    return nullptr;
}

bool BatchReader::load_aborted(base::Offset offset) {
    AbortedLookup lookup{offset, std::min(offset + kAbortedWindowOffsets, end_)};
    lookup.search = partition_.tier().has_only(offset)
                        ? partition_.tier().aborted(offset, lookup.to)
                        : partition_.log().aborted(offset, lookup.to);
    if (lookup.search.blocks()) {
        blocking_lookup = std::move(lookup);
        return false;
    }
    auto window = std::move(lookup).run();
    if (window.ok()) aborted_ = *std::move(window);
    else error = {kafka::ErrorCode::kafka_storage_error, base::message(window.status())};
    return !error;
}

bool BatchReader::continues_slices(const storage::Scan& scan) const {
    return !slices.empty() && slices.back().file == scanned_.file &&
           slices.back().position + slices.back().size == scan.position();
}

void BatchReader::add_to_slices(const storage::Scan& scan) {
    if (continues_slices(scan)) slices.back().size += scan.size();
    else slices.push_back({scanned_.file, scan.position(), scan.size()});
    bytes += scan.size();
}

}  // namespace share
