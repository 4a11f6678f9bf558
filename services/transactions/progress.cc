// The part of Transactions that is driven by the log, marker results and the clock, rather than by
// requests.
#include <algorithm>

#include "common/base/check.h"
#include "services/transactions/transactions.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// The error for a client whose record is certainly not in the log.
ErrorCode error_for_failed_write(ErrorCode error) {
    return error == ErrorCode::not_enough_replicas ? ErrorCode::coordinator_not_available
                                                   : ErrorCode::unknown_server_error;
}

/// When a transaction times out. It counts from the start time in the record, as the transaction
/// may have begun under another coordinator, but is never more than a full timeout away, however
/// the wall clock has moved. As in Kafka it is rounded up to the next periodic check: applications
/// that overrun slightly rely on that.
base::InstantMs deadline_of(const TransactionValue& value, Now now, const Config& config) {
    const int64_t left = value.start + value.timeout_ms - now.wall;
    const base::InstantMs due = now.instant + std::clamp<int64_t>(left, 0, value.timeout_ms);
    const int64_t interval = config.timeout_check_ms;
    return (due + interval - 1) / interval * interval;
}

}  // namespace

bool is_marked(ErrorCode result) {
    // A partition that can't hold markers has no transactional records either. Every other error is
    // retried, including `invalid_producer_epoch` and `transaction_coordinator_fenced`. Those
    // indicate a newer coordinator, whose election stops this one; if there is none, the
    // transaction must still end.
    return result == ErrorCode::none || result == ErrorCode::unsupported_version ||
           result == ErrorCode::unsupported_for_message_format;
}

// ------------------------------------------------------------------------------------- the log

void Transactions::replay(TransactionRecord record) {
    CHECK(coordinator_epoch_ < 0) << "replay after loaded()";
    const auto& id = record.transactional_id;
    if (!record.value) return erase(id);
    memory_ += memory_of(id, record.value);
    set_value(*ids_.try_emplace(id).first, std::move(record.value));
}

Effects Transactions::loaded(Now now, base::LeaderEpoch epoch, const base::KeyRange& range) {
    CHECK((coordinator_epoch_ < 0) == range.from.empty() && epoch >= 0)
        << "loaded() twice, or without an epoch";
    coordinator_epoch_ = epoch;
    Turn turn{now, {}};
    for (auto& item : base::entries_in(ids_, range)) {
        auto& entry = item.second;
        const auto state = entry.value->state;
        if (state == State::ongoing) entry.due = deadline_of(*entry.value, now, *config_);
        if (is_prepared(state)) begin_markers(item, turn);
        set_alarm(item);
    }
    return std::move(turn.effects);
}

Effects Transactions::persisted(Now now, WriteId write, ErrorCode error) {
    Turn turn{now, {}};
    const auto owner = writes_.extract(write);
    CHECK(!owner.empty()) << "write " << write << " has been reported before, or never made";
    const auto it = ids_.find(owner.mapped());
    if (it == ids_.end()) return {};
    auto& item = *it;
    auto& [id, entry] = item;
    const bool succeeded = error == ErrorCode::none;
    const bool completes = entry.completing && entry.completing->write == write;
    auto& reported = completes ? entry.completing : entry.pending;
    if (!reported || reported->write != write)
        return {};  // the following record is already committed
    auto pending = *std::exchange(reported, std::nullopt);
    if (!completes && entry.completing) {
        if (succeeded) memory_ -= memory_of(id, entry.completing->next);
        else entry.pending = std::move(entry.completing);
        entry.completing.reset();
    }
    if (succeeded) committed(item, std::move(pending), turn);
    else failed(item, pending, error, turn);
    return std::move(turn.effects);
}

void Transactions::committed(IdEntry& item, Pending pending, Turn& turn) {
    auto& [id, entry] = item;
    if (!pending.next) return erase(id);
    const bool was_open = entry.value && entry.value->state == State::ongoing;
    set_value(item, std::move(pending.next));
    turn.respond(pending.response.to, pending.response.error, pending.response.producer);
    if (is_prepared(entry.value->state)) begin_markers(item, turn);
    else if (entry.value->state != State::ongoing) entry.due = never;
    else if (!was_open) entry.due = deadline_of(*entry.value, turn.now, *config_);
    set_alarm(item);
}

void Transactions::failed(IdEntry& item, const Pending& pending, ErrorCode error, Turn& turn) {
    auto& [id, entry] = item;
    turn.respond(pending.response.to, error_for_failed_write(error));
    memory_ -= memory_of(id, pending.next);
    if (!entry.value) return erase(id);
    const auto retry_at = turn.now.instant + config_->write_retry_ms;
    if (is_prepared(entry.value->state)) entry.due = retry_at;
    else if (entry.value->state == State::ongoing) entry.due = std::max(entry.due, retry_at);
    set_alarm(item);
}

// ------------------------------------------------------------------------------------- markers

void Transactions::begin_markers(IdEntry& item, Turn& turn) {
    auto& [id, entry] = item;
    const auto& partitions = entry.value->partitions;
    if (partitions.empty()) return complete(item, turn);
    entry.due = never;
    entry.marking = Marking{.id = {coordinator_epoch_, ++last_markers_},
                            .left = partitions,
                            .to_resend = {},
                            .retries = 0};
    markings_.emplace(entry.marking->id, id);
    send_markers(item, partitions, turn);
}

void Transactions::send_markers(const IdEntry& item, std::set<Partition> partitions,
                                Turn& turn) const {
    const auto& [id, entry] = item;
    turn.effects.markers.push_back({.id = entry.marking->id,
                                    .transactional_id = id,
                                    .producer = entry.value->producer,
                                    .commit = entry.value->state == State::prepare_commit,
                                    .client_version = entry.value->client_version,
                                    .partitions = std::move(partitions)});
}

Effects Transactions::marked(Now now, const MarkersId& markers, const Partition& partition,
                             ErrorCode error) {
    Turn turn{now, {}};
    const auto owner = markings_.find(markers);
    if (owner == markings_.end()) return {};  // sent by an earlier coordinator
    auto& item = *ids_.find(owner->second);
    auto& [id, entry] = item;
    auto& marking = *entry.marking;
    if (!marking.left.contains(partition)) return {};
    if (!is_marked(error)) {
        marking.to_resend.insert(partition);
        entry.due =
            std::min(entry.due, now.instant + config_->marker_backoff.delay_ms(marking.retries));
    } else {
        marking.left.erase(partition);
        marking.to_resend.erase(partition);
        if (marking.left.empty()) {
            markings_.erase(owner);
            entry.marking.reset();
            complete(item, turn);
        }
    }
    set_alarm(item);
    return std::move(turn.effects);
}

void Transactions::complete(IdEntry& item, Turn& turn) {
    write(item, transactions::complete(*item.second.value, turn.now.wall), {}, turn);
}

// -------------------------------------------------------------------------------------- timing

Effects Transactions::tick(Now now) {
    Turn turn{now, {}};
    for (size_t left = max_ids_per_step; left > 0 && alarm() <= now.instant; --left) {
        auto& item = *ids_.find(alarms_.begin()->second);
        auto& [id, entry] = item;
        const auto& current = *entry.value;
        if (current.state == State::ongoing) {
            write(item, fence(current, current.producer.epoch, context(now)), {}, turn);
        } else if (entry.marking) {
            auto& marking = *entry.marking;
            ++marking.retries;
            entry.due = never;
            send_markers(item, std::exchange(marking.to_resend, {}), turn);
        } else {
            complete(item, turn);
        }
        set_alarm(item);
    }
    return std::move(turn.effects);
}

Effects Transactions::expire(Now now, const base::KeyRange& range) {
    Turn turn{now, {}};
    for (auto& item : base::entries_in(ids_, range)) {
        const auto& entry = item.second;
        if (entry.pending) continue;
        const auto& current = *entry.value;
        if (current.state != State::empty && !is_complete(current.state)) continue;
        if (now.wall - current.last_update >= config_->expiration_ms)
            write(item, std::nullopt, {}, turn);
    }
    return std::move(turn.effects);
}

Effects Transactions::stop(Now now, ErrorCode reason) {
    Turn turn{now, {}};
    for (const auto& [write, id] : writes_) {
        const auto it = ids_.find(id);
        if (it != ids_.end() && it->second.pending && it->second.pending->write == write)
            turn.respond(it->second.pending->response.to, reason);
    }
    for (const auto& [request, to] : waiting_) turn.respond(to, reason);
    return std::move(turn.effects);
}

void Transactions::set_alarm(IdEntry& item) {
    auto& [id, entry] = item;
    const auto alarm = entry.pending ? never : entry.due;
    if (entry.alarm == alarm) return;
    if (entry.alarm != never) alarms_.erase({entry.alarm, id});
    if (alarm != never) alarms_.emplace(alarm, id);
    entry.alarm = alarm;
}

void Transactions::erase(const std::string& id) {
    const auto it = ids_.find(id);
    if (it == ids_.end()) return;
    if (it->second.alarm != never) alarms_.erase({it->second.alarm, id});
    set_value(*it, std::nullopt);
    ids_.erase(it);
}

}  // namespace transactions
