#include "services/link/partition_copy.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/backoff.h"
#include "common/kafka/records/batch.h"

namespace links {

namespace {

constexpr base::Backoff copy_backoff{.initial_ms = 50, .max_ms = 1000};
/// Empty responses must also span this time before they count as a compacted tail.
constexpr int64_t compacted_tail_after_ms = 1000;

std::string source_error_text(kafka::ErrorCode error) {
    if (error == kafka::ErrorCode::topic_authorization_failed)
        return "the source denies access: allow the link's user to READ the topic there";
    return "the source responded with " + std::string(kafka::name(error));
}

/// The first offset from `from` on whose record compaction has removed, within the batches.
std::optional<base::Offset> first_compacted(base::View batches, base::Offset from) {
    while (const auto batch = kafka::take_batch(batches)) {
        if (batch->next_offset() <= from) continue;
        if (batch->base_offset() > from || batch->count() <= batch->last_offset_delta())
            return from;
        from = batch->next_offset();
    }
    return std::nullopt;
}

}  // namespace

void PartitionCopy::restart() {
    leader_ = {};
    failure_.reset();
    suspected_ = base::CopyFailure::none;
    error_.clear();
    retries_ = 0;
    retry_at_ = 0;
    // The options may no longer allow skipping, or may name another start.
    min_fetch_offset_ = 0;
    needs_offsets_ = false;
    if (!fetched_once_) first_offset_.reset();
}

PartitionCopy::Need PartitionCopy::need(const CopyLog& log, base::InstantMs now) const {
    if (failure_ || now < retry_at_) return Need::nothing;
    if (leader_.broker.value < 0) return Need::leader;
    const bool needs_start = !has_begun(log) && !first_offset_ &&
                             rules_.start_timestamp != config::LinkSettings::earliest;
    return needs_offsets_ || needs_start ? Need::offsets : Need::records;
}

FetchFrom PartitionCopy::fetch_from(const CopyLog& log) const {
    const auto position = log.position();
    const base::Offset offset =
        std::max({position.offset, min_fetch_offset_, first_offset_.value_or(0)});
    if (offset > log.end()) return {offset, leader_.epoch};
    const bool rechecks = position.source_epoch < 0 && before_recheck_.offset == log.end();
    return {offset, leader_.epoch, (rechecks ? before_recheck_ : position).source_epoch};
}

void PartitionCopy::on_leader(const SourceLeader& leader, CopyLog& log, base::InstantMs now) {
    using kafka::ErrorCode;
    if (failure_ || now < retry_at_ || (leader == leader_ && leader.broker.value >= 0)) return;
    const base::TopicId none;
    if (leader.error == ErrorCode::unknown_topic_or_partition)
        return suspect({base::CopyFailure::topic_deleted, log.end(),
                        "the source no longer has this partition"},
                       now);
    if (rules_.source_topic_id != none && leader.topic_id != none &&
        leader.topic_id != rules_.source_topic_id)
        return suspect({base::CopyFailure::topic_deleted, log.end(),
                        "the source's topic was deleted and created again"},
                       now);
    if (suspected_ == base::CopyFailure::topic_deleted) suspected_ = base::CopyFailure::none;
    if (leader.error != ErrorCode::none) return on_error(source_error_text(leader.error), now);
    if (leader.broker.value < 0) return on_error("the source's partition has no leader", now);
    leader_ = leader;
    // The source may have lost records meanwhile. Its epochs don't show that before Kafka 2.7, or
    // after a restore from a backup, and the last batch doesn't once it is compacted.
    if (log.position().source_epoch >= 0) before_recheck_ = log.position();
    log.recheck();
}

void PartitionCopy::on_offsets(const SourceOffsets& source, CopyLog& log, base::InstantMs now) {
    needs_offsets_ = false;
    if (!has_begun(log)) {
        base::Offset chosen = source.at_start_timestamp;
        if (rules_.start_timestamp == config::LinkSettings::earliest) chosen = source.start;
        first_offset_ = std::max(chosen < 0 ? source.end : chosen, source.start);
        return;
    }
    if (source.end < log.end())
        return suspect({base::CopyFailure::diverged, source.end,
                        absl::StrCat("the source has lost records: it ends at offset ", source.end,
                                     ", and the copy at ", log.end())},
                       now);
    const base::Offset needed = std::max(log.end(), first_offset_.value_or(0));
    if (source.start > needed && !rules_.skip_missed) {
        failure_ = {base::CopyFailure::records_missed, needed,
                    absl::StrCat("the source deleted offsets ", needed, " to ", source.start - 1,
                                 " before they were copied; set skip.missed.records=true and "
                                 "resume the link to continue without them")};
    } else if (source.start > fetch_from(log).offset) {
        min_fetch_offset_ = source.start;
    } else {
        // Kafka also responds so to an epoch that it doesn't know.
        before_recheck_ = {};
        log.recheck();
        on_error("the source rejected the position of the copy", now);
    }
}

uint64_t PartitionCopy::on_fetched(const Fetched& fetched, CopyLog& log, base::InstantMs now,
                                   base::TimestampMs wall) {
    if (fetched.error != kafka::ErrorCode::none) {
        on_fetch_error(fetched.error, now);
        return 0;
    }
    if (fetched.diverges_at) {
        const base::Offset at = std::min(*fetched.diverges_at, log.end());
        failure_ = {base::CopyFailure::diverged, at,
                    absl::StrCat("the source has lost records that are in the copy, from offset ",
                                 at, " or earlier")};
        return 0;
    }
    if (fetched.records.empty() && fetched.high_watermark < log.end()) {
        // A new leader's high watermark lags for a moment, and it rejects ListOffsets meanwhile.
        needs_offsets_ = true;
        return 0;
    }
    count_empty_response(fetched, log, now);
    if (log.end() == log.start()) complete_at_ = wall;
    failure_ = missed_deletion(fetched, log, now, wall);
    if (failure_) return 0;
    const auto result = store(fetched, log, now);
    if (log.end() >= fetched.high_watermark) complete_at_ = wall;
    newer_bytes_ += result.bytes;
    // Kafka may return records past the high watermark in the same response.
    lag_.observe(std::max(fetched.high_watermark, log.end()), now);
    lag_.commit(log.high_watermark());
    base::View records = fetched.records;
    if (const auto first = kafka::take_batch(records); first && first->max_timestamp() > 0)
        lag_.set_record_age(wall - first->max_timestamp(), now);
    if (result.error) on_log_error(*result.error, now);
    else on_success(fetched, log, now);
    return result.bytes;
}

void PartitionCopy::on_fetch_error(kafka::ErrorCode error, base::InstantMs now) {
    if (error != kafka::ErrorCode::offset_out_of_range)
        return on_error(source_error_text(error), now);
    needs_offsets_ = true;
}

void PartitionCopy::count_empty_response(const Fetched& fetched, const CopyLog& log,
                                         base::InstantMs now) {
    const bool withheld = fetched.records.empty() && next_offset(log) < fetched.high_watermark;
    if (!withheld || fetched.high_watermark != lag_.source_end()) empty_responses_ = 0;
    if (withheld && empty_responses_ == 0) empty_since_ = now;
    if (withheld) empty_responses_ = std::min(empty_responses_ + 1, max_empty_responses);
}

storage::CopyResult PartitionCopy::store(const Fetched& fetched, CopyLog& log,
                                         base::InstantMs now) {
    const base::Offset end = log.end();
    const base::Offset skipped = next_offset(log) - std::max(end, first_offset_.value_or(0));
    const auto missed = skipped > 0 ? storage::Missed::yes : storage::Missed::no;
    const bool withheld = empty_responses_ > 0;
    storage::CopyResult result;
    if (!fetched.records.empty()) result = log.append(fetched.records, missed);
    else if (fetched.high_watermark > end && (!withheld || is_tail_compacted(fetched, now)))
        result = log.extend(fetched.high_watermark, missed);
    if (skipped > 0) missed_records_ += std::min(skipped, log.end() - end);
    return result;
}

/// A removed record may have been the tombstone of a key that is here, or the marker that aborts a
/// transaction. The source keeps those for delete.retention.ms after it has compacted away what
/// they refer to, which was after that was copied.
std::optional<CopyFailed> PartitionCopy::missed_deletion(const Fetched& fetched, const CopyLog& log,
                                                         base::InstantMs now,
                                                         base::TimestampMs wall) const {
    if (!rules_.delete_retention_ms) return std::nullopt;
    const base::TimestampMs safe_from =
        std::min(std::max(wall - *rules_.delete_retention_ms, rules_.tombstones_since_ms),
                 wall - catching_up_after_ms);
    if (std::max(complete_at_, rules_.created_ms) >= safe_from) return std::nullopt;
    const base::Offset from = next_offset(log);
    auto removed = first_compacted(fetched.records, from);
    if (is_tail_compacted(fetched, now)) removed = from;
    if (!removed) return std::nullopt;
    // It was written after the records that are here.
    if (const auto newest = log.max_timestamp(); newest >= safe_from && newest <= wall)
        return std::nullopt;
    return CopyFailed{
        base::CopyFailure::records_missed, *removed,
        absl::StrCat(
            "the copy was behind for longer than delete.retention.ms, and the source has "
            "compacted the log from offset ",
            *removed,
            ", so deleted keys or aborted records could stay here. Delete the topic here "
            "to copy it again, or accept that: set skip.missed.records=true and resume "
            "the link. A longer delete.retention.ms at the source only prevents it next time")};
}

/// Kafka's cleaner may have removed every batch up to the log end. But tiered storage also
/// returns nothing while it is slow, and it supports no compacted topics.
bool PartitionCopy::is_tail_compacted(const Fetched& fetched, base::InstantMs now) const {
    return is_starved() && fetched.empty_response && now - empty_since_ >= compacted_tail_after_ms;
}

void PartitionCopy::on_log_error(const storage::CopyError& error, base::InstantMs now) {
    switch (error.kind) {
        case storage::CopyError::Kind::corrupt:  // the network may be the cause
            return suspect({base::CopyFailure::invalid_batch, error.offset, error.message}, now);
        case storage::CopyError::Kind::old_format:
            failure_ = {base::CopyFailure::old_format, error.offset, error.message};
            return;
        case storage::CopyError::Kind::diverged:
            failure_ = {base::CopyFailure::diverged, error.offset, error.message};
            return;
        case storage::CopyError::Kind::unavailable:
            return back_off("the copy can't be appended to: " + error.message, now);
    }
}

void PartitionCopy::on_success(const Fetched& fetched, CopyLog& log, base::InstantMs now) {
    fetched_once_ = true;
    retries_ = 0;
    error_.clear();
    suspected_ = base::CopyFailure::none;
    source_start_ = fetched.log_start;
    const bool starts_later = rules_.start_timestamp != config::LinkSettings::earliest;
    const base::Offset start = std::max(starts_later ? first_offset_.value_or(0) : 0,
                                        rules_.follow_start ? fetched.log_start : 0);
    if (start > log.start()) log.follow_start(start);
    if (log.end() >= fetched.high_watermark) catching_up_ = false;
    else if (lag_.lag_ms(now) > catching_up_after_ms) catching_up_ = true;
}

void PartitionCopy::on_error(std::string message, base::InstantMs now) {
    leader_ = {};
    back_off(std::move(message), now);
}

void PartitionCopy::back_off(std::string message, base::InstantMs now) {
    error_ = std::move(message);
    empty_responses_ = 0;
    retry_at_ = now + copy_backoff.delay_ms(retries_);
    retries_ = std::min(retries_ + 1, 32);
}

void PartitionCopy::suspect(CopyFailed failed, base::InstantMs now) {
    if (std::exchange(suspected_, failed.reason) != failed.reason) suspected_since_ = now;
    if (now - suspected_since_ >= confirm_ms) failure_ = std::move(failed);
    else on_error(std::move(failed.message), now);
}

uint64_t PartitionCopy::uncommitted_bytes(const CopyLog& log) {
    if (log.high_watermark() >= log.end()) {
        older_bytes_ = newer_bytes_ = 0;
    } else if (log.high_watermark() >= older_end_) {
        older_bytes_ = std::exchange(newer_bytes_, 0);
        older_end_ = log.end();
    }
    return older_bytes_ + newer_bytes_;
}

kafka::CopyProgress PartitionCopy::progress(const CopyLog& log, base::InstantMs now) {
    lag_.commit(log.high_watermark());
    kafka::CopyProgress out;
    out.start_offset = log.start();
    out.end_offset = log.high_watermark();
    out.source_start_offset = source_start_;
    out.source_end_offset = lag_.source_end();
    out.source_idle_ms = lag_.idle_ms(now);
    out.response_age_ms = lag_.response_age_ms(now);
    out.lag_ms = lag_.lag_ms(now);
    out.missed_records = missed_records_;
    if (!failure_) out.error = error_;
    return out;
}

}  // namespace links
