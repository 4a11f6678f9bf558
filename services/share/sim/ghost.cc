#include "services/share/sim/ghost.h"

#include <algorithm>

#include "common/base/sim/exemption.h"

namespace share::sim {

namespace {

/// The longest pause of a share partition after failed writes.
constexpr base::InstantMs max_retry_delay_ms = 5000;

// The settings may change between a record's deliveries and its end.
base::sim::Exemption former_limit("records given up under a former delivery limit", 60);
base::sim::Exemption former_backoff("early redeliveries around a change of the backoff", 110);
base::sim::Exemption former_dead_letters("records archived while dead letters were turned on", 30);

template <class T>
T& grown_to(std::vector<T>& by_offset, base::Offset offset) {
    const auto index = static_cast<size_t>(offset);
    if (index >= by_offset.size()) by_offset.resize(index + 1);
    return by_offset[index];
}

}  // namespace

void Ghost::violate(const std::string& rule, base::Offset offset) {
    if (violation_) return;
    violation_ = "t=" + std::to_string(world_.now()) + ": " + rule + " (offset " +
                 std::to_string(offset) + ")";
}

Ghost::History& Ghost::history(int32_t state_epoch, base::Offset offset) {
    return grown_to(generations_[state_epoch].records, offset);
}

void Ghost::configured(const config::ShareGroupSettings& settings) {
    settings_ = settings;
    for (auto& [state_epoch, generation] : generations_)
        for (History& record : generation.records)
            if (record.deliveries > 0) note_settings(record);
}

void Ghost::note_settings(History& record) const {
    record.min_delivery_limit = std::min(record.min_delivery_limit, settings_.delivery_count_limit);
    record.always_dead_letters = record.always_dead_letters && !settings_.dead_letter_topic.empty();
    record.always_pauses = record.always_pauses && settings_.redelivery_backoff_ms > 0;
}

Ghost::Tenure Ghost::loaded(base::LeaderEpoch epoch, int32_t state_epoch,
                            const SharePartition& partition) {
    const auto start = partition.start_offset();
    // Stored records may be acquired whatever the limit.
    const int64_t max_locks =
        settings_.max_record_locks + Topic::max_batch_records + partition.records().end() - start;
    return {{epoch, ++tenures_}, state_epoch, start, start, max_locks, {}};
}

// ------------------------------------------------------------------------------------ delivery

void Ghost::acquired(Tenure& tenure, const AcquireOptions& options,
                     std::span<const AcquiredRecords> acquired) {
    int64_t total = 0;
    for (const auto& some : acquired) total += some.size();
    for (const auto& some : acquired) {
        if (options.record_limit && total > options.max_records)
            violate("more records than the consumer's limit", some.first_offset);
        if (some.delivery_count > 2 && some.delivery_count == settings_.delivery_count_limit &&
            total > 1)
            violate("the last attempt is not delivered alone", some.first_offset);
        auto& first_offset = generations_[tenure.state_epoch].first_offset;
        if (!first_offset) first_offset = tenure.first_start;
        for (auto offset = some.first_offset; offset <= some.last_offset; ++offset)
            delivered(tenure, offset, some.delivery_count, options.member);
    }
}

void Ghost::delivered(Tenure& tenure, base::Offset offset, int16_t count, std::string_view member) {
    if (offset < topic_.start || offset >= topic_.end() || !topic_.batch_of(offset).deliverable)
        return violate("delivered a record that is deleted, aborted or not there", offset);
    auto& lock = grown_to(tenure.locks, offset);
    auto& record = history(tenure.state_epoch, offset);
    if (!lock.member.empty()) violate("a record has two holders", offset);
    note_settings(record);
    if (world_.now() < lock.paused_until) {
        if (record.always_pauses) violate("delivered again before the end of the backoff", offset);
        else former_backoff.apply();
    }
    if (record.finished_by && *record.finished_by <= tenure.rank)
        violate("delivered again after a confirmed accept or reject", offset);
    if (count > settings_.delivery_count_limit) violate("delivered beyond the limit", offset);
    if (count > ++record.deliveries || (lock.count > 0 && count != lock.count + 1))
        violate("the delivery count is not the number of deliveries", offset);
    for (const auto& [rank, released] : record.releases)
        if (rank <= tenure.rank && count <= released)
            violate("a confirmed delivery count was forgotten", offset);
    record.max_count = std::max(record.max_count, count);
    record.last_delivered_by = std::max(record.last_delivered_by, std::optional(tenure.rank));
    lock = {.member = std::string(member),
            .deadline = world_.now() + settings_.record_lock_duration_ms,
            .count = count};
}

// ---------------------------------------------------------------------------- acknowledgements

bool Ghost::holds(Tenure& tenure, const std::string& member, base::Offset offset) const {
    const auto& lock = grown_to(tenure.locks, offset);
    return lock.member == member && lock.write == kNoWrite;
}

/// Whether it rejects a deleted record that can no longer get its dead letter.
bool Ghost::rejects_forgotten(const Tenure& tenure, const Acknowledgement& one) const {
    return one.type == AcknowledgeType::reject && !settings_.dead_letter_topic.empty() &&
           one.first_offset < std::min(tenure.start, topic_.start);
}

void Ghost::acknowledged(Tenure& tenure, const std::string& member,
                         std::span<const Acknowledgement> acknowledgements,
                         const kafka::Outcome<WriteId>& outcome) {
    bool is_entitled = std::ranges::none_of(
        acknowledgements, [&](const auto& one) { return rejects_forgotten(tenure, one); });
    if (!is_entitled && outcome)
        violate("confirmed a reject that gets no dead letter", acknowledgements[0].first_offset);
    for (const auto& [first, last, type] : acknowledgements)
        for (auto offset = std::max(first, tenure.start); offset <= last; ++offset) {
            const bool is_held = holds(tenure, member, offset);
            auto& lock = grown_to(tenure.locks, offset);
            is_entitled = is_entitled && is_held && lock.deadline > world_.now();
            if (!outcome) continue;
            if (!is_held)
                violate("applied the acknowledgement of a member without the lock", offset);
            if (type == AcknowledgeType::renew) {
                lock.deadline = world_.now() + settings_.record_lock_duration_ms;
                continue;
            }
            if (*outcome == kNoWrite) violate("confirmed without a write", offset);
            lock.write = *outcome;
            lock.type = type;
            auto& record = history(tenure.state_epoch, offset);
            if (type == AcknowledgeType::reject) record.rejected = true;
            else if (type != AcknowledgeType::release) record.accepted = true;
        }
    if (is_entitled && !outcome)
        violate("refused the holder's acknowledgement", acknowledgements.front().first_offset);
}

void Ghost::session_ended(Tenure& tenure, const std::string& member) const {
    for (auto& lock : tenure.locks)
        if (lock.member == member) lock.deadline = std::min(lock.deadline, world_.now());
}

void Ghost::confirm(const Tenure& tenure, base::Offset offset, AcknowledgeType type) {
    if (type == AcknowledgeType::release) return;
    auto& record = history(tenure.state_epoch, offset);
    if (record.last_delivered_by > tenure.rank && offset >= topic_.start)
        violate("a deposed leader confirmed a record that its successor has delivered", offset);
    if (type == AcknowledgeType::reject) record.reject_confirmed = true;
    record.finished_by = std::min(record.finished_by.value_or(tenure.rank), tenure.rank);
}

void Ghost::write_done(Tenure& tenure, const StateWrite& write, bool succeeded) {
    for (const auto& batch : write.batches)
        for (auto offset = batch.first_offset; succeeded && offset <= batch.last_offset; ++offset) {
            if (batch.state != DeliveryState::available) continue;
            auto& lock = grown_to(tenure.locks, offset);
            const bool was_released =
                lock.write == write.id && lock.type == AcknowledgeType::release;
            if (!was_released && lock.deadline > world_.now())
                violate("a lock expired early", offset);
            history(tenure.state_epoch, offset).releases.emplace_back(tenure.rank, lock.count);
            const int64_t pause = int64_t{settings_.redelivery_backoff_ms}
                                  << std::max(lock.count - 1, 0);
            lock.member.clear();
            lock.paused_until =
                world_.now() + std::min<int64_t>(pause, settings_.redelivery_backoff_max_ms);
        }
    for (base::Offset offset = 0; offset < std::ssize(tenure.locks); ++offset) {
        auto& lock = grown_to(tenure.locks, offset);
        if (lock.write != write.id) continue;
        lock.write = kNoWrite;
        if (!succeeded) {
            ++tenure.max_locks;  // another may have been granted in its place
            continue;
        }
        lock.member.clear();
        confirm(tenure, offset, lock.type);
    }
}

// -------------------------------------------------------------------------------------- states

void Ghost::check_undeliverable(const History& record, const std::string& rule,
                                base::Offset offset) {
    if (record.rejected || record.max_count >= settings_.delivery_count_limit) return;
    if (record.max_count >= record.min_delivery_limit) former_limit.apply();
    else violate(rule, offset);
}

void Ghost::dead_lettered(const Tenure& tenure, base::Offset offset) {
    auto& record = history(tenure.state_epoch, offset);
    check_undeliverable(record, "a dead letter for a deliverable record", offset);
    record.dead_lettered = true;
}

/// The start offset has moved up to `start`.
void Ghost::check_forgotten(Tenure& tenure, base::Offset start) {
    if (settings_.dead_letter_topic.empty()) return;
    for (auto offset = tenure.start; offset < start; ++offset)
        if (const auto& lock = grown_to(tenure.locks, offset);
            !lock.member.empty() && lock.deadline > world_.now())
            violate("forgot a record that its holder may still reject", offset);
}

void Ghost::inspect(Tenure& tenure, const SharePartition& partition, size_t writes_in_flight) {
    if (partition.start_offset() < tenure.start)
        violate("the leader's start offset fell", partition.start_offset());
    check_forgotten(tenure, partition.start_offset());
    tenure.start = partition.start_offset();
    const auto timer = partition.next_deadline();
    int64_t locked = 0;
    for (const auto& range : partition.records().all()) {
        if (range.pending() && writes_in_flight == 0)
            violate("a change waits for a write that is not sent", range.first);
        if (range.state != DeliveryState::acquired || range.pending()) continue;
        const auto deadline = grown_to(tenure.locks, range.first).deadline;
        // An expired lock comes back if its write fails, and another may have taken its place.
        if (deadline > world_.now()) locked += range.size();
        if (!timer || *timer > std::max(deadline, world_.now() + max_retry_delay_ms))
            violate("an acquired record has no timer", range.first);
    }
    if (locked > tenure.max_locks) violate("too many locks", tenure.start);
}

void Ghost::check_finished(int32_t state_epoch, base::Offset first, base::Offset last) {
    if (last >= topic_.end()) return violate("finished a record that is not there", last);
    for (auto offset = first; offset <= last; ++offset) {
        auto& record = history(state_epoch, offset);
        const bool is_owed_a_letter = record.reject_confirmed && record.always_dead_letters;
        if (offset < topic_.start && !is_owed_a_letter) continue;
        if (record.accepted || record.archived || !topic_.batch_of(offset).deliverable) continue;
        record.archived = true;
        check_undeliverable(record, "a record is lost", offset);
        if (record.dead_lettered || settings_.dead_letter_topic.empty()) continue;
        if (record.always_dead_letters) violate("archived without its dead letter", offset);
        else former_dead_letters.apply();
    }
}

void Ghost::stored(const State& state) {
    auto& generation = generations_[state.state_epoch];
    if (state.start_offset < generation.stored_start)
        violate("the stored start offset fell", state.start_offset);
    if (generation.first_offset)
        check_finished(state.state_epoch,
                       std::max(*generation.first_offset, generation.stored_start),
                       state.start_offset - 1);
    generation.stored_start = state.start_offset;
    for (const auto& batch : state.batches)
        if (is_complete(batch.state))
            check_finished(state.state_epoch, batch.first_offset, batch.last_offset);
}

}  // namespace share::sim
