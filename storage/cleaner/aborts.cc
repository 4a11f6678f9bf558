#include "storage/cleaner/aborts.h"

#include <algorithm>

namespace storage::cleaner {

namespace {

constexpr base::Offset offsets_per_lookup = 1 << 16;

}  // namespace

base::Result<bool> Aborts::is_aborted(const kafka::BatchView& batch) {
    const base::Offset at = batch.base_offset();
    if (at < from_ || at >= to_) RETURN_IF_ERROR(load(at));
    const auto found = cached_.find(batch.producer_id());
    if (found == cached_.end()) return false;
    const auto& transactions = found->second;
    const auto next = std::ranges::upper_bound(transactions, at, {}, &AbortedTransaction::marker);
    return next != transactions.end() && next->first <= at;
}

base::Status Aborts::load(base::Offset from) {
    ASSIGN_OR_RETURN(const auto found, all_.within(from, from + offsets_per_lookup).run());
    cached_.clear();
    for (const AbortedTransaction& t : found) cached_[t.producer].push_back(t);
    from_ = from;
    to_ = from + offsets_per_lookup;
    return base::ok();
}

}  // namespace storage::cleaner
