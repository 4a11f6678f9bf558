// Selects the records that a share partition delivers next.
#include <algorithm>
#include <limits>

#include "services/share/partition/share_partition.h"

namespace share {

namespace {

/// Extends the last range if it continues there, unless `may_extend` is false.
void append_acquired(std::vector<AcquiredRecords>& to, const AcquiredRecords& next,
                     bool may_extend) {
    if (may_extend && !to.empty() && to.back().last_offset + 1 == next.first_offset &&
        to.back().delivery_count == next.delivery_count)
        to.back().last_offset = next.last_offset;
    else to.push_back(next);
}

}  // namespace

/// After the records in flight come the new ones, as a range without end.
SharePartition::Range SharePartition::next_available(base::Offset from, base::InstantMs now) const {
    for (const Range& range : records_.from(from))
        if (range.state == DeliveryState::available && !range.pending() && range.deadline <= now &&
            range.count < settings_.delivery_count_limit)
            return {range, std::max(range.first, from), range.last};
    return {{}, std::max(records_.end(), from), std::numeric_limits<base::Offset>::max() - 1};
}

/// The number of new records that may be acquired.
///
/// Kafka limits the distance from the start offset. Here acknowledgements count as soon as they
/// arrive, so that fetching overlaps their write. With a backoff one waiting record would hold up
/// all others, so then only incomplete records count, and the ranges have a limit of their own.
/// Deleted records add nothing to the distance.
int64_t SharePartition::free_locks() const {
    const bool counts_distance = settings_.redelivery_backoff_ms <= 0;
    const int64_t limit = settings_.max_record_locks;
    if (static_cast<int64_t>(records_.range_count()) >= 2 * limit) return 0;
    int64_t used = 0;
    for (const Range& range : records_.all()) {
        if (!is_complete(range.projected())) used += range.size();
        else if (counts_distance && used > 0)
            used += std::clamp<int64_t>(range.last + 1 - log_start_, 0, range.size());
    }
    return limit - used;
}

/// From half the delivery limit on, each attempt delivers half as many records as the one before,
/// and the last attempt a single one. So a record that kills its consumer takes no others with it.
/// Returns 0 for records that are not throttled.
int64_t SharePartition::throttled_size(const Range& range) const {
    const int32_t limit = settings_.delivery_count_limit;
    if (range.count < std::max(2, (limit + 1) / 2)) return 0;
    return range.count == limit - 1 ? 1 : std::max<int64_t>(range.delivered_with / 2, 1);
}

std::optional<base::Offset> SharePartition::next_offset(base::InstantMs now) const {
    if (stored_.start_offset == kNoStartOffset) return std::nullopt;
    const base::Offset next = next_available(records_.start(), now).first;
    return next < records_.end() || free_locks() > 0 ? std::optional(next) : std::nullopt;
}

std::vector<AcquiredRecords> SharePartition::acquire(const AcquireOptions& options,
                                                     ReadBatch read_batch, base::InstantMs now) {
    std::vector<AcquiredRecords> acquired;
    if (stored_.start_offset == kNoStartOffset) return acquired;
    const base::Offset first_new = records_.end();
    int64_t locks_left = free_locks();
    int64_t records_left = options.max_records;
    std::optional<int16_t> throttled_count;  // set: only records with this count are acquired
    LogBatch batch{.last_offset = -1};
    for (base::Offset from = records_.start();;) {
        const Range run = next_available(from, now);
        if (throttled_count && run.count != *throttled_count) break;
        if (const int64_t size = throttled_size(run); size > 0 && !throttled_count) {
            if (!acquired.empty()) break;
            throttled_count = run.count;
            records_left = std::min(records_left, size);
        }
        const bool is_new = run.first >= first_new;
        const bool exact = options.record_limit || throttled_count.has_value();
        const bool in_next_batch = run.first > batch.last_offset;
        const int64_t room = is_new ? std::min(records_left, locks_left) : records_left;
        if ((room <= 0 && (exact || in_next_batch)) || (is_new && locks_left <= 0)) break;
        if (in_next_batch) {
            const auto next = read_batch(run.first);
            if (!next) break;
            batch = *next;
        }
        base::Offset last = std::min(run.last, batch.last_offset);
        if (batch.deliverable) {
            if (exact) last = std::min(last, run.first + room - 1);
            const AcquiredRecords taken{run.first, last, static_cast<int16_t>(run.count + 1)};
            const bool full = !acquired.empty() && acquired.back().size() >= options.batch_size;
            append_acquired(acquired, taken, exact || !in_next_batch || !full);
            records_left -= taken.size();
            if (is_new) locks_left -= taken.size();
        } else {
            // This needs no write: the next leader finds the same in the log.
            for (Range& range : records_.isolate(run.first, last))
                static_cast<Delivery&>(range) = {.state = DeliveryState::archived};
        }
        from = last + 1;
    }
    lock(acquired, options.member, now);
    return acquired;
}

void SharePartition::lock(std::span<const AcquiredRecords> acquired, std::string_view member,
                          base::InstantMs now) {
    int64_t total = 0;
    for (const AcquiredRecords& some : acquired) total += some.size();
    counts_.acquired += total;
    for (const AcquiredRecords& some : acquired) {
        if (some.delivery_count > 1) counts_.redelivered += some.size();
        for (Range& range : records_.isolate(some.first_offset, some.last_offset))
            static_cast<Delivery&>(range) = {.state = DeliveryState::acquired,
                                             .count = some.delivery_count,
                                             .member = std::string(member),
                                             .deadline = now + settings_.record_lock_duration_ms,
                                             .delivered_with = total};
    }
    records_.normalize();
}

}  // namespace share
