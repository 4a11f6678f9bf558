#include "storage/producers.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "storage/encoding.h"

namespace storage {

namespace {

constexpr uint8_t plain_format = 1;
constexpr uint8_t coordinators_format = 2;
constexpr uint8_t promoted_format = 4;  // in a snapshot row, 3 precedes the name of a file
constexpr size_t examined_per_new_producer = 64;
constexpr int16_t last_producer_epoch = std::numeric_limits<int16_t>::max();

bool follows(int32_t last, int32_t first) {
    return first == (last == std::numeric_limits<int32_t>::max() ? 0 : last + 1);
}

kafka::Error refusal(kafka::ErrorCode code, base::ProducerId id, const std::string& why) {
    return {code, "producer " + std::to_string(id.value) + ": " + why};
}

kafka::Error out_of_order(base::ProducerId id, const std::string& why) {
    return refusal(kafka::ErrorCode::out_of_order_sequence_number, id, why);
}

kafka::Error old_epoch(base::ProducerId id, int16_t epoch, const std::string& than) {
    return refusal(kafka::ErrorCode::invalid_producer_epoch, id,
                   "epoch " + std::to_string(epoch) + " is " + than);
}

bool is_in_open_transaction(const ProducerState& state, const ProducerBatch& batch) {
    return state.current_transaction_start >= 0 &&
           batch.last_offset >= state.current_transaction_start;
}

/// After an abort, librdkafka reuses the sequence numbers of records that were waiting for a retry,
/// although they may be in the log. Acknowledging the new records as duplicates would lose them.
/// This error makes it abort again and bump its epoch; OUT_OF_ORDER_SEQUENCE_NUMBER would be fatal.
kafka::Error reused_sequence(const Producers::Claim& claim) {
    return refusal(kafka::ErrorCode::unknown_producer_id, claim.id,
                   "sequence " + std::to_string(claim.first_sequence) +
                       " belongs to a transaction that has ended; abort and retry");
}

/// Orders producers by their last write. Offsets come first, because they survive a restart and no
/// client chooses them. A producer without batches has no retry to recognize.
std::pair<base::Offset, base::TimestampMs> recency_of(const ProducerState& state) {
    return {state.batches.empty() ? -1 : state.batches.back().last_offset, state.last_timestamp};
}

/// Estimates the recency that an eighth of the producers are below.
auto recency_of_oldest_eighth(const ProducerStates& states) {
    constexpr size_t sample_size = 64;
    auto sample = states.sample(sample_size);
    const auto recency = [](const ProducerState* state) { return recency_of(*state); };
    const auto eighth = sample.begin() + std::ssize(sample) / 8;
    std::ranges::nth_element(sample, eighth, {}, recency);
    return recency(*eighth);
}

}  // namespace

kafka::Outcome<std::optional<ProducerBatch>> Producers::check(const Claim& claim,
                                                              Sequences sequences) const {
    using Found = std::optional<ProducerBatch>;
    const auto it = states_.find(claim.id);
    if (it == states_.end()) {
        if (sequences != Sequences::checked_from_zero || claim.first_sequence == 0) return Found{};
        return out_of_order(claim.id, "a producer without records here begins with sequence " +
                                          std::to_string(claim.first_sequence));
    }
    const ProducerState& state = it->second;
    if (claim.epoch < state.epoch) {
        return old_epoch(claim.id, claim.epoch, "older than " + std::to_string(state.epoch));
    }
    if (sequences != Sequences::unchecked) {
        auto earlier = check_sequence(state, claim);
        if (!earlier.ok() || *earlier) return earlier;
    }
    if (!claim.transactional && state.current_transaction_start >= 0) {
        return refusal(kafka::ErrorCode::invalid_txn_state, claim.id,
                       "a batch outside of its open transaction");
    }
    return Found{};
}

kafka::Outcome<std::optional<ProducerBatch>> Producers::check_sequence(const ProducerState& state,
                                                                       const Claim& claim) {
    using Found = std::optional<ProducerBatch>;
    if (claim.epoch > state.epoch) {
        if (claim.first_sequence == 0) return Found{};
        return out_of_order(
            claim.id, "a new epoch begins with sequence " + std::to_string(claim.first_sequence));
    }
    for (const auto& b : state.batches) {
        if (b.first_sequence != claim.first_sequence || b.last_sequence != claim.last_sequence)
            continue;
        if (claim.transactional && !is_in_open_transaction(state, b)) return reused_sequence(claim);
        return Found{b};
    }
    const int32_t last = state.batches.empty() ? -1 : state.batches.back().last_sequence;
    if (follows(last, claim.first_sequence)) return Found{};
    return out_of_order(claim.id, "sequence " + std::to_string(claim.first_sequence) + " after " +
                                      std::to_string(last));
}

std::optional<kafka::Error> Producers::refuse(const kafka::TransactionMarker& marker,
                                              int16_t transaction_version) const {
    const auto it = states_.find(marker.producer);
    if (it == states_.end()) return std::nullopt;
    const ProducerState& state = it->second;
    if (marker.producer_epoch < state.epoch) {
        return old_epoch(marker.producer, marker.producer_epoch,
                         "older than " + std::to_string(state.epoch));
    }
    // The marker of an earlier transaction, sent once more. With none open it changes nothing.
    if (transaction_version >= 2 && marker.producer_epoch == state.epoch &&
        state.current_transaction_start >= 0 && state.epoch != last_producer_epoch) {
        return old_epoch(marker.producer, marker.producer_epoch, "that of the open transaction");
    }
    if (marker.coordinator_epoch < state.coordinator_epoch) {
        return refusal(kafka::ErrorCode::transaction_coordinator_fenced, marker.producer,
                       "coordinator epoch " + std::to_string(marker.coordinator_epoch) +
                           " is older than " + std::to_string(state.coordinator_epoch));
    }
    return std::nullopt;
}

void Producers::record(const Claim& claim, const ProducerBatch& batch, base::TimestampMs now) {
    const size_t known = states_.size();
    ProducerState& state = states_[claim.id];
    if (claim.epoch != state.epoch) {
        state.epoch = claim.epoch;
        state.batches.clear();
    }
    state.last_timestamp = batch.timestamp;
    state.seen = std::max(state.seen, now);
    if (state.batches.size() == ProducerState::kept) state.batches.erase(state.batches.begin());
    state.batches.push_back(batch);
    if (claim.transactional && state.current_transaction_start < 0) {
        state.current_transaction_start = batch.first_offset;
        open_.insert(batch.first_offset);
    }
    if (states_.size() > known) forget_oldest(examined_per_new_producer);
}

base::Offset Producers::record_marker(const kafka::TransactionMarker& marker,
                                      base::TimestampMs timestamp, base::TimestampMs now) {
    const size_t known = states_.size();
    ProducerState& state = states_[marker.producer];
    if (marker.producer_epoch != state.epoch) {
        state.epoch = marker.producer_epoch;
        state.batches.clear();
    }
    state.coordinator_epoch = marker.coordinator_epoch;
    state.last_timestamp = timestamp;
    state.seen = std::max(state.seen, now);
    const auto first = std::exchange(state.current_transaction_start, -1);
    open_.erase(first);
    if (states_.size() > known) forget_oldest(examined_per_new_producer);
    return first;
}

void Producers::set_transaction_start(base::ProducerId id, base::Offset first) {
    open_.erase(std::exchange(states_[id].current_transaction_start, first));
    if (first >= 0) open_.insert(first);
}

void Producers::forget_transactions() {
    if (open_.empty()) return;
    for (const auto& [id, state] : ProducerStates(states_))
        if (state.current_transaction_start >= 0) set_transaction_start(id, -1);
}

base::Offset Producers::first_open() const {
    return open_.empty() ? std::numeric_limits<base::Offset>::max() : *open_.begin();
}

Producers Producers::with_open_transactions() const {
    Producers out;
    if (open_.empty()) return out;
    out.open_ = open_;
    for (const auto& [id, state] : states_)
        if (state.current_transaction_start >= 0) out.states_[id] = state;
    return out;
}

Producers Producers::promoted(base::LeaderEpoch epoch) const {
    Producers out = with_open_transactions();
    out.promotion_epoch_ = epoch;
    return out;
}

void Producers::expire(base::TimestampMs now, int64_t expiration_ms) {
    states_.erase_some(max_expired_at_once, [&](const ProducerState& state) {
        const auto last = std::max(state.last_timestamp, state.seen);
        return state.current_transaction_start < 0 && now - last >= expiration_ms;
    });
    forget_oldest(max_expired_at_once);
}

bool Producers::forget_oldest(size_t limit) {
    const size_t before = states_.size();
    usage_.set(before);
    if (!usage_.is_excessive()) return false;
    const auto cutoff = recency_of_oldest_eighth(states_);
    base::TimestampMs newest = -1;
    states_.erase_some(limit, [&](const ProducerState& state) {
        if (state.current_transaction_start >= 0 || recency_of(state) > cutoff) return false;
        // After a start, only its records tell when a producer last wrote.
        const auto wrote_at =
            state.seen == loaded_at_ ? std::min(state.seen, state.last_timestamp) : state.seen;
        if (!state.batches.empty()) newest = std::max(newest, wrote_at);
        return true;
    });
    ProducerBudget::of_process().note_forgotten(newest);
    usage_.set(states_.size());
    return states_.size() < before;
}

void Producers::fit_budget() {
    do states_.rewind();
    while (forget_oldest(states_.size()));
}

void Producers::touch(base::TimestampMs now) {
    loaded_at_ = now;
    for (const auto& [id, state] : ProducerStates(states_)) touch(id, now);
}

void Producers::touch(const Producers& before) {
    before.states_.each_unshared(states_,
                                 [&](const auto& one) { touch(one.first, one.second.seen); });
}

void Producers::touch(base::ProducerId id, base::TimestampMs now) {
    const auto it = states_.find(id);
    if (it != states_.end() && it->second.seen < now) states_[id].seen = now;
}

uint8_t Producers::format() const {
    if (promotion_epoch_ >= 0) return promoted_format;
    for (const auto& [id, state] : states_)
        if (state.coordinator_epoch >= 0) return coordinators_format;
    return plain_format;
}

std::string Producers::serialize() const {
    const uint8_t written = format();
    Encoder out;
    out.put<uint8_t>(written);
    if (written == promoted_format) out.put<int32_t>(promotion_epoch_);
    out.put<uint32_t>(static_cast<uint32_t>(states_.size()));
    for (const auto& [id, state] : states_) {
        out.put<int64_t>(id.value);
        out.put<int16_t>(state.epoch);
        out.put<int64_t>(state.last_timestamp);
        out.put<int64_t>(state.current_transaction_start);
        if (written >= coordinators_format) out.put<int32_t>(state.coordinator_epoch);
        out.put<uint8_t>(static_cast<uint8_t>(state.batches.size()));
        for (const auto& b : state.batches) {
            out.put<int32_t>(b.first_sequence);
            out.put<int32_t>(b.last_sequence);
            out.put<int64_t>(b.first_offset);
            out.put<int64_t>(b.last_offset);
            out.put<int64_t>(b.timestamp);
        }
    }
    return std::move(out).sealed();
}

base::Result<Producers> Producers::parse(std::string_view text) {
    const auto damaged = [] { return base::data_loss("producer snapshot is damaged"); };
    auto in = Decoder::unseal(text);
    if (!in) return damaged();
    const auto written = in->get<uint8_t>();
    if (written != plain_format && written != coordinators_format && written != promoted_format)
        return damaged();
    Producers out;
    if (written == promoted_format) out.promotion_epoch_ = in->get<int32_t>();
    const auto count = in->get<uint32_t>();
    for (uint32_t i = 0; i < count && in->ok(); ++i) {
        const base::ProducerId id{in->get<int64_t>()};
        ProducerState state;
        state.epoch = in->get<int16_t>();
        state.last_timestamp = in->get<int64_t>();
        state.current_transaction_start = in->get<int64_t>();
        if (written >= coordinators_format) state.coordinator_epoch = in->get<int32_t>();
        const auto batches = in->get<uint8_t>();
        if (batches > ProducerState::kept) return damaged();
        for (uint8_t b = 0; b < batches; ++b) {
            ProducerBatch batch;
            batch.first_sequence = in->get<int32_t>();
            batch.last_sequence = in->get<int32_t>();
            batch.first_offset = in->get<int64_t>();
            batch.last_offset = in->get<int64_t>();
            batch.timestamp = in->get<int64_t>();
            state.batches.push_back(batch);
        }
        if (state.current_transaction_start >= 0) out.open_.insert(state.current_transaction_start);
        out.states_[id] = std::move(state);
    }
    if (!in->exhausted() || out.states_.size() != count) return damaged();
    return out;
}

}  // namespace storage
