#include "client/producer/send_queue.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/check.h"

namespace client {

namespace {

constexpr base::InstantMs kFirstPause = 10, kLongestPause = 500;
/// Leaders remember a producer for longer than that.
constexpr base::InstantMs kLongSilence = 600'000;
/// From here on a partition is given another producer id once it needs a new epoch.
constexpr int16_t kHighEpoch = 32'000;

/// The leader has another sequence, or none, before it: for certain, it was not appended.
bool out_of_sequence(kafka::ErrorCode code) {
    return code == kafka::ErrorCode::out_of_order_sequence_number ||
           code == kafka::ErrorCode::unknown_producer_id;
}

bool is_too_large(kafka::ErrorCode code) {
    return code == kafka::ErrorCode::message_too_large ||
           code == kafka::ErrorCode::record_list_too_large;
}

}  // namespace

std::optional<Lane::Departure> Lane::next(const Identity& newest, base::InstantMs now) {
    if (!transactional_ && in_flight_ == 0 && now - arrived_at_ > kLongSilence) alone_ = true;
    if (now < pause_until_ || in_flight_ >= most_now() || !numbered(newest)) return std::nullopt;
    const auto entry = std::ranges::find(entries_, false, &Entry::in_flight);
    if (entry == entries_.end()) return std::nullopt;
    if (entry->sequence < 0) {
        entry->sequence = next_sequence_;
        next_sequence_ = kafka::sequence_plus(next_sequence_, entry->batch->records.count());
    }
    entry->in_flight = true;
    ++in_flight_;
    return Departure{entry->batch, {producer_, entry->sequence, transactional_}};
}

/// Begins the next epoch if it is time. False: it can't yet.
bool Lane::numbered(const Identity& newest) {
    const bool begins =
        transactional_ ? producer_ != newest : epoch_over_ || id_over_ || producer_.id < 0;
    if (!begins) return true;
    if (in_flight_ > 0) return false;
    if (transactional_ || newest.id != producer_.id) {
        producer_ = newest;
    } else {
        if (id_over_ || producer_.epoch == std::numeric_limits<int16_t>::max()) return false;
        ++producer_.epoch;
    }
    epoch_over_ = id_over_ = false;
    next_sequence_ = 0;
    for (auto& entry : entries_) entry.sequence = -1;
    return true;
}

bool Lane::outgrows(const Identity& newest) const {
    return !transactional_ && newest.id == producer_.id &&
           (id_over_ || producer_.epoch >= kHighEpoch);
}

Lane::Outcome Lane::answered(const Batch& batch, kafka::ErrorCode code, base::InstantMs now) {
    const auto entry = std::ranges::find_if(
        entries_, [&](const Entry& one) { return one.batch.get() == &batch && one.in_flight; });
    CHECK(entry != entries_.end()) << "an answer to a batch that is not under way";
    const bool first = entry == entries_.begin();
    const bool given_up = entry->given_up;
    entry->in_flight = false;
    --in_flight_;
    auto outcome = Outcome::delivered;
    // A duplicate was appended by an earlier attempt.
    if (code == kafka::ErrorCode::none || code == kafka::ErrorCode::duplicate_sequence_number) {
        failures_ = 0;
        arrived_at_ = now;
        if (first && in_flight_ == 0) alone_ = false;
    } else {
        alone_ = true;
        outcome = refused(*entry, code, first && in_flight_ == 0, now);
    }
    const bool stays = outcome == Outcome::again || outcome == Outcome::too_large;
    if (given_up || !stays) entries_.erase(entry);
    return given_up ? Outcome::forgotten : outcome;
}

void Lane::replace(const Batch& batch, const std::vector<BatchPtr>& pieces) {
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

/// `alone`: no other batch was before it or on its way, which could be the reason.
Lane::Outcome Lane::refused(Entry& entry, kafka::ErrorCode code, bool alone, base::InstantMs now) {
    if (is_too_large(code) && entry.batch->records.count() > 1) return Outcome::too_large;
    if (out_of_sequence(code)) {
        // The whole batch may be in the log: a new epoch would append this piece a second time.
        if (alone && (transactional_ || entry.piece_in_doubt)) return Outcome::failed;
        if (alone) epoch_over_ = true;
        return pause(now);
    }
    entry.in_doubt = true;
    // Whether it was appended before is not known, but those behind it need not fail as well.
    if (code == kafka::ErrorCode::invalid_producer_epoch) id_over_ = true;
    return kafka::retriable(code) ? pause(now) : Outcome::failed;
}

/// What is lost together counts as one failure.
Lane::Outcome Lane::pause(base::InstantMs now) {
    if (now >= pause_until_)
        pause_until_ = now + std::min(kFirstPause << std::min(failures_++, 10), kLongestPause);
    return Outcome::again;
}

std::vector<BatchPtr> Lane::give_up(base::InstantMs begun_by) {
    std::vector<BatchPtr> out;
    for (auto& entry : entries_) {
        if (entry.given_up || entry.batch->begun > begun_by) continue;
        entry.given_up = true;
        out.push_back(entry.batch);
    }
    std::erase_if(entries_, [](const Entry& one) { return one.given_up && !one.in_flight; });
    return out;
}

std::optional<base::InstantMs> Lane::oldest() const {
    const auto first = std::ranges::find(entries_, false, &Entry::given_up);
    if (first == entries_.end()) return std::nullopt;
    return first->batch->begun;
}

}  // namespace client
