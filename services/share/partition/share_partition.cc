#include "services/share/partition/share_partition.h"

#include <algorithm>
#include <limits>

#include "common/base/backoff.h"
#include "common/base/check.h"

namespace share {

namespace {

constexpr base::Backoff kRetryBackoff{100, 5000};
/// While acknowledgements keep coming, their writes make checkpoints unnecessary.
constexpr base::InstantMs kCheckpointDelayMs = 200;

kafka::Error invalid_record_state(std::string message) {
    return {kafka::ErrorCode::invalid_record_state, std::move(message)};
}

kafka::Error not_acquired(base::Offset offset) {
    return invalid_record_state("Offset " + std::to_string(offset) +
                                " is not acquired by this member. Its lock may have expired: "
                                "acknowledge or renew within share.record.lock.duration.ms.");
}

void append_batch(std::vector<StateBatch>& batches, const StateBatch& next) {
    if (!batches.empty()) {
        StateBatch& last = batches.back();
        if (last.last_offset + 1 == next.first_offset && last.state == next.state &&
            last.delivery_count == next.delivery_count) {
            last.last_offset = next.last_offset;
            return;
        }
    }
    batches.push_back(next);
}

}  // namespace

kafka::Error no_records_acquired() {
    return invalid_record_state(
        "No records are acquired. The partition's leader may have changed, which releases them.");
}

DeliveryCounts& DeliveryCounts::operator+=(const DeliveryCounts& other) {
    acquired += other.acquired;
    redelivered += other.redelivered;
    accepted += other.accepted;
    released += other.released;
    rejected += other.rejected;
    expired += other.expired;
    dead_letters += other.dead_letters;
    return *this;
}

void SharePartition::Retry::record(bool succeeded, base::InstantMs now) {
    if (succeeded) *this = {};
    else at = now + kRetryBackoff.delay_ms(failures++);
}

SharePartition::SharePartition(config::ShareGroupSettings settings, const State& stored,
                               base::Offset reset_offset, base::InstantMs now)
    : settings_(std::move(settings)),
      records_(stored.start_offset == kNoStartOffset ? reset_offset : stored.start_offset),
      stored_{stored.start_offset, stored.delivery_complete_count} {
    for (const StateBatch& batch : stored.batches)
        for (Range& range : records_.isolate(batch.first_offset, batch.last_offset)) {
            if (batch.state != DeliveryState::acquired) range.state = batch.state;
            range.count = batch.delivery_count;
            if (range.state == DeliveryState::available) {
                // The time of the release is not stored, so the backoff starts over.
                range.deadline = backoff_end(range.count, now);
                range.delivered_with = range.size();
            }
            // Nor is the cause, which Kafka infers in the same way.
            if (range.state == DeliveryState::archiving &&
                range.count < settings_.delivery_count_limit)
                range.cause = Cause::rejected;
        }
    records_.normalize();
}

void SharePartition::set_settings(const config::ShareGroupSettings& settings) {
    if (settings == settings_) return;
    settings_ = settings;
    if (settings_.redelivery_backoff_ms > 0) return;
    for (Range& range : records_.all())
        if (range.state == DeliveryState::available) range.deadline = 0;
}

kafka::Outcome<WriteId> SharePartition::acknowledge(
    std::string_view member, std::span<const Acknowledgement> acknowledgements,
    base::InstantMs now) {
    for (const Acknowledgement& one : acknowledgements)
        if (auto error = validate(member, one)) return *std::move(error);
    WriteId write = kNoWrite;
    for (const Acknowledgement& one : acknowledgements)
        for (Range& range : records_.isolate(one.first_offset, one.last_offset)) {
            apply(range, one.type, now);
            if (range.pending()) write = range.write;
        }
    records_.normalize();
    return write;
}

std::optional<kafka::Error> SharePartition::validate(std::string_view member,
                                                     const Acknowledgement& one) const {
    // Success would promise a dead letter, but the record was deleted after its lock was lost.
    if (one.type == AcknowledgeType::reject && !settings_.dead_letter_topic.empty() &&
        one.first_offset < std::min(records_.start(), log_start_))
        return not_acquired(one.first_offset);
    if (one.last_offset < records_.start()) return std::nullopt;
    if (records_.range_count() == 0) return no_records_acquired();
    if (one.last_offset >= records_.end())
        return kafka::Error{kafka::ErrorCode::invalid_request,
                            "The acknowledged offsets are past the acquired records."};
    for (const Range& range : records_.from(one.first_offset)) {
        if (range.first > one.last_offset) break;
        if (range.state != DeliveryState::acquired || range.member != member || range.pending())
            return not_acquired(std::max(range.first, one.first_offset));
    }
    if (one.type == AcknowledgeType::renew && !settings_.renew_enabled)
        return invalid_record_state(
            "Locks can't be renewed: the group's share.renew.acknowledge.enable is false.");
    return std::nullopt;
}

void SharePartition::apply(Range& range, AcknowledgeType type, base::InstantMs now) {
    switch (type) {
        case AcknowledgeType::gap:
            return begin_change(range, DeliveryState::archived, Cause::other);
        case AcknowledgeType::accept:
            return begin_change(range, DeliveryState::acknowledged, Cause::accepted);
        case AcknowledgeType::release:
            return begin_release(range, Cause::released);
        case AcknowledgeType::reject:
            return begin_change(range, undeliverable_state(), Cause::rejected);
        case AcknowledgeType::renew:
            range.deadline = now + settings_.record_lock_duration_ms;
            return;
    }
}

void SharePartition::release_member(std::string_view member, base::InstantMs now) {
    for (Range& range : records_.all()) {
        if (range.state != DeliveryState::acquired || range.member != member) continue;
        range.deadline = now;  // if the write fails, tick() tries again
        if (!range.pending()) begin_release(range, Cause::released);
    }
}

void SharePartition::advance_log_start(base::Offset offset) {
    log_start_ = std::max(log_start_, offset);
    if (records_.start() < log_start_) forget_deleted();
}

/// This needs no write: the next leader finds the same log start offset.
void SharePartition::forget_deleted() {
    if (settings_.dead_letter_topic.empty()) records_.drop_below(log_start_);
    if (records_.start() < log_start_)
        for (Range& range : records_.isolate(records_.start(), log_start_ - 1))
            if (range.state == DeliveryState::available && !range.pending())
                static_cast<Delivery&>(range) = {.state = DeliveryState::archived};
    records_.normalize();
}

void SharePartition::begin_change(Range& range, DeliveryState target, Cause cause) {
    CHECK(!range.pending()) << " offset " << range.first;
    range.write = open_write_;
    range.target = target;
    range.cause = cause;
    has_changes_ = true;
}

void SharePartition::begin_release(Range& range, Cause cause) {
    const bool exhausted = range.count >= settings_.delivery_count_limit;
    begin_change(range, exhausted ? undeliverable_state() : DeliveryState::available, cause);
}

DeliveryState SharePartition::undeliverable_state() const {
    return settings_.dead_letter_topic.empty() ? DeliveryState::archived : DeliveryState::archiving;
}

base::InstantMs SharePartition::backoff_end(int16_t delivery_count, base::InstantMs now) const {
    if (settings_.redelivery_backoff_ms <= 0 || delivery_count == 0) return 0;
    const base::Backoff backoff{settings_.redelivery_backoff_ms,
                                settings_.redelivery_backoff_max_ms};
    return now + backoff.delay_ms(delivery_count - 1);
}

/// When tick() is to begin a change of the range.
std::optional<base::InstantMs> SharePartition::change_due_at(const Range& range) const {
    if (range.pending()) return std::nullopt;
    if (range.state == DeliveryState::acquired) return std::max(range.deadline, write_retry_.at);
    // The limit may have been lowered since the release.
    const bool exhausted =
        range.state == DeliveryState::available && range.count >= settings_.delivery_count_limit;
    const bool archivable = range.state == DeliveryState::archiving && !needs_dead_letter(range);
    return exhausted || archivable ? std::optional(write_retry_.at) : std::nullopt;
}

bool SharePartition::needs_dead_letter(const Range& range) const {
    return range.state == DeliveryState::archiving && !range.pending() && !range.dead_lettered &&
           !settings_.dead_letter_topic.empty();
}

void SharePartition::tick(base::InstantMs now) {
    for (Range& range : records_.all()) {
        if (range.state == DeliveryState::available && range.deadline <= now) range.deadline = 0;
        const auto due = change_due_at(range);
        if (!due || *due > now) continue;
        if (range.state == DeliveryState::archiving)
            begin_change(range, DeliveryState::archived, Cause::other);
        else if (range.state == DeliveryState::acquired) begin_release(range, Cause::expired);
        else begin_release(range, Cause::other);
    }
}

std::optional<base::InstantMs> SharePartition::next_deadline() const {
    std::optional<base::InstantMs> next;
    const auto consider = [&next](base::InstantMs at) { next = std::min(next.value_or(at), at); };
    for (const Range& range : records_.all()) {
        if (const auto due = change_due_at(range)) consider(*due);
        if (range.state == DeliveryState::available && range.deadline > 0) consider(range.deadline);
        if (needs_dead_letter(range) && dead_letters_.empty()) consider(dead_letter_retry_.at);
    }
    if (needs_checkpoint()) consider(checkpoint_at_);
    return next;
}

bool SharePartition::idle() const {
    return writes_.empty() && !has_changes_ && dead_letters_.empty() && !next_deadline();
}

bool SharePartition::has_acquired() const {
    return std::ranges::any_of(
        records_.all(), [](const Range& range) { return range.state == DeliveryState::acquired; });
}

bool SharePartition::awaits_dead_letters() const {
    return std::ranges::any_of(records_.all(),
                               [this](const Range& range) { return needs_dead_letter(range); });
}

SharePartition::Progress SharePartition::progress(WriteId write) const {
    base::Offset start = records_.start();
    int64_t complete = 0;
    for (const Range& range : records_.all()) {
        if (!is_complete(range.write == write ? range.projected() : range.state)) continue;
        if (range.first == start) start = range.last + 1;
        else complete += range.size();
    }
    constexpr int64_t max_count = std::numeric_limits<int32_t>::max();
    return {start, static_cast<int32_t>(std::min(complete, max_count))};
}

/// Progress that no acknowledgement has carried is written by itself, or else the group's lag would
/// stay too high.
bool SharePartition::needs_checkpoint() const {
    return writes_.empty() && progress(kNoWrite) != stored_;
}

std::optional<StateWrite> SharePartition::take_write(base::InstantMs now) {
    if (writes_.size() >= max_writes_in_flight) return std::nullopt;
    if (!has_changes_ && (now < checkpoint_at_ || !needs_checkpoint())) return std::nullopt;
    const WriteId id = open_write_++;
    has_changes_ = false;
    const Progress after = progress(id);
    StateWrite write{id, after.start_offset, after.complete_count, {}};
    for (const Range& range : records_.from(after.start_offset))
        if (range.write == id)
            append_batch(write.batches, {range.first, range.last, range.target, range.count});
    writes_.emplace(id, after);
    // Any of the concurrent writes may be the last to replace the stored count.
    if (writes_.size() > 1)
        for (Progress& concurrent : std::views::values(writes_)) concurrent.complete_count = -1;
    return write;
}

void SharePartition::write_done(WriteId id, bool succeeded, base::InstantMs now) {
    const auto written = writes_.extract(id);
    CHECK(!written.empty()) << " write " << id;
    for (Range& range : records_.all()) {
        if (range.write != id) continue;
        if (succeeded) commit(range, now);
        else range.write = kNoWrite;
    }
    forget_deleted();
    if (succeeded)
        stored_ = {std::max(stored_.start_offset, written.mapped().start_offset),
                   written.mapped().complete_count};
    else stored_.complete_count = -1;
    write_retry_.record(succeeded, now);
    checkpoint_at_ = std::max(now + kCheckpointDelayMs, write_retry_.at);
}

void SharePartition::commit(Range& range, base::InstantMs now) {
    if (range.cause == Cause::accepted) counts_.accepted += range.size();
    if (range.cause == Cause::released) counts_.released += range.size();
    if (range.cause == Cause::rejected) counts_.rejected += range.size();
    if (range.cause == Cause::expired) counts_.expired += range.size();
    Delivery next{.state = range.target, .count = range.count};
    if (next.state == DeliveryState::archiving) next.cause = range.cause;
    if (next.state == DeliveryState::available) {
        next.deadline = backoff_end(range.count, now);
        next.delivered_with = range.delivered_with;
    }
    static_cast<Delivery&>(range) = std::move(next);
}

std::vector<DeadLetters> SharePartition::take_dead_letters(base::InstantMs now) {
    if (!dead_letters_.empty() || now < dead_letter_retry_.at) return {};
    for (const Range& range : records_.all())
        if (needs_dead_letter(range))
            dead_letters_.push_back(
                {range.first, range.last, range.count, range.cause == Cause::rejected});
    return dead_letters_;
}

void SharePartition::dead_letters_done(base::Offset end, base::InstantMs now) {
    CHECK(!dead_letters_.empty());
    dead_letter_retry_.record(end > dead_letters_.front().first_offset, now);
    for (const DeadLetters& letters : std::exchange(dead_letters_, {})) {
        if (letters.first_offset >= end) break;
        const base::Offset last = std::min(letters.last_offset, end - 1);
        counts_.dead_letters += last - letters.first_offset + 1;
        for (Range& range : records_.isolate(letters.first_offset, last)) {
            if (range.state != DeliveryState::archiving || range.pending()) continue;
            range.dead_lettered = true;
            begin_change(range, DeliveryState::archived, Cause::other);
        }
    }
    records_.normalize();
}

}  // namespace share
