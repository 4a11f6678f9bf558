#include "client/producer/send_queue.h"

#include <algorithm>
#include <limits>

#include "common/base/backoff.h"
#include "common/base/check.h"

namespace client {

namespace {

constexpr base::Backoff produce_backoff{.initial_ms = 10, .max_ms = 500};
/// Leaders remember a producer for longer than this.
constexpr base::InstantMs kMaxIdleMs = 600'000;
/// From this epoch on, a new producer id is requested for the next epoch bump.
constexpr int16_t kHighEpoch = 32'000;

/// The leader expects another sequence or knows none, so the batch was certainly not appended.
bool is_out_of_sequence(kafka::ErrorCode code) {
    return code == kafka::ErrorCode::out_of_order_sequence_number ||
           code == kafka::ErrorCode::unknown_producer_id;
}

bool is_too_large(kafka::ErrorCode code) {
    return code == kafka::ErrorCode::message_too_large ||
           code == kafka::ErrorCode::record_list_too_large;
}

}  // namespace

std::optional<SendQueue::Attempt> SendQueue::next(const Identity& latest, base::InstantMs now) {
    if (!transactional_ && in_flight_ == 0 && now - delivered_at_ > kMaxIdleMs)
        one_at_a_time_ = true;
    if (now < retry_at_ || in_flight_ >= in_flight_limit() || !ensure_epoch(latest))
        return std::nullopt;
    const auto entry = std::ranges::find(entries_, false, &Entry::in_flight);
    if (entry == entries_.end()) return std::nullopt;
    if (entry->sequence < 0) {
        entry->sequence = next_sequence_;
        next_sequence_ = kafka::sequence_plus(next_sequence_, entry->batch->records.count());
    }
    entry->in_flight = true;
    ++in_flight_;
    return Attempt{entry->batch, {producer_, entry->sequence, transactional_}};
}

/// Starts the next epoch if one is needed. Returns false if that is not possible yet.
bool SendQueue::ensure_epoch(const Identity& latest) {
    const bool begins =
        transactional_ ? producer_ != latest : needs_epoch_bump_ || id_fenced_ || producer_.id < 0;
    if (!begins) return true;
    if (in_flight_ > 0) return false;
    if (transactional_ || latest.id != producer_.id) {
        producer_ = latest;
    } else {
        if (id_fenced_ || producer_.epoch == std::numeric_limits<int16_t>::max()) return false;
        ++producer_.epoch;
    }
    needs_epoch_bump_ = id_fenced_ = false;
    next_sequence_ = 0;
    for (auto& entry : entries_) entry.sequence = -1;
    return true;
}

bool SendQueue::needs_new_id(const Identity& latest) const {
    return !transactional_ && latest.id == producer_.id &&
           (id_fenced_ || producer_.epoch >= kHighEpoch);
}

SendQueue::Outcome SendQueue::handle_response(const Batch& batch, kafka::ErrorCode code,
                                              base::InstantMs now) {
    const auto entry = std::ranges::find_if(
        entries_, [&](const Entry& one) { return one.batch.get() == &batch && one.in_flight; });
    CHECK(entry != entries_.end()) << "an answer to a batch that is not under way";
    const bool first = entry == entries_.begin();
    const bool abandoned = entry->abandoned;
    entry->in_flight = false;
    --in_flight_;
    auto outcome = Outcome::delivered;
    // A duplicate was appended by an earlier attempt.
    if (code == kafka::ErrorCode::none || code == kafka::ErrorCode::duplicate_sequence_number) {
        failures_ = 0;
        delivered_at_ = now;
        if (first && in_flight_ == 0) one_at_a_time_ = false;
    } else {
        one_at_a_time_ = true;
        outcome = handle_error(*entry, code, first && in_flight_ == 0, now);
    }
    const bool stays = outcome == Outcome::retry || outcome == Outcome::too_large;
    if (abandoned || !stays) entries_.erase(entry);
    return abandoned ? Outcome::abandoned : outcome;
}

void SendQueue::replace(const Batch& batch, const std::vector<BatchPtr>& pieces) {
    auto entry =
        std::ranges::find_if(entries_, [&](const Entry& one) { return one.batch.get() == &batch; });
    CHECK(entry != entries_.end() && !entry->in_flight) << "a split of a batch that does not wait";
    Entry next{.sequence = entry->sequence,
               .piece_in_doubt = entry->in_doubt || entry->piece_in_doubt};
    entry = entries_.erase(entry);
    for (const auto& piece : pieces) {
        next.batch = piece;
        entry = entries_.insert(entry, next) + 1;
        next.sequence = kafka::sequence_plus(next.sequence, piece->records.count());
    }
}

/// `alone`: no other batch was ahead of it or in flight, which could have caused the error.
SendQueue::Outcome SendQueue::handle_error(Entry& entry, kafka::ErrorCode code, bool alone,
                                           base::InstantMs now) {
    if (is_too_large(code) && entry.batch->records.count() > 1) return Outcome::too_large;
    if (is_out_of_sequence(code)) {
        // The whole batch may be in the log: a new epoch would append this piece a second time.
        if (alone && (transactional_ || entry.piece_in_doubt)) return Outcome::failed;
        if (alone) needs_epoch_bump_ = true;
        return back_off(now);
    }
    entry.in_doubt = true;
    // This batch may have been appended earlier, but those after it need not fail as well.
    if (code == kafka::ErrorCode::invalid_producer_epoch) id_fenced_ = true;
    return kafka::retriable(code) ? back_off(now) : Outcome::failed;
}

/// Batches that fail together count as one failure.
SendQueue::Outcome SendQueue::back_off(base::InstantMs now) {
    if (now >= retry_at_) retry_at_ = now + produce_backoff.delay_ms(failures_++);
    return Outcome::retry;
}

std::vector<BatchPtr> SendQueue::abandon(base::InstantMs created_by) {
    std::vector<BatchPtr> out;
    for (auto& entry : entries_) {
        if (entry.abandoned || entry.batch->created_at > created_by) continue;
        entry.abandoned = true;
        out.push_back(entry.batch);
    }
    std::erase_if(entries_, [](const Entry& one) { return one.abandoned && !one.in_flight; });
    return out;
}

std::optional<base::InstantMs> SendQueue::oldest() const {
    const auto first = std::ranges::find(entries_, false, &Entry::abandoned);
    if (first == entries_.end()) return std::nullopt;
    return first->batch->created_at;
}

}  // namespace client
