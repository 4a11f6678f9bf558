// The part of Transactions that goes on without requests: what the log, the partitions and the
// clock say.
#include <algorithm>

#include "base/check.h"
#include "transactions/transactions.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// What a client is told whose record is certainly not in the log.
ErrorCode answer_for_failed_write(ErrorCode error) {
    return error == ErrorCode::not_enough_replicas ? ErrorCode::coordinator_not_available
                                                   : ErrorCode::unknown_server_error;
}

/// By the record's start, as the transaction may have begun under another coordinator; but no
/// later than if it began now, whatever the wall clock has done since. As in Kafka it
/// takes effect at the next periodic check: applications that overrun a little rely on that.
base::InstantMs time_out_of(const TransactionValue& value, Now now, const Config& config) {
    const int64_t left = value.start + value.timeout_ms - now.wall;
    const base::InstantMs due = now.instant + std::clamp<int64_t>(left, 0, value.timeout_ms);
    const int64_t interval = config.timeout_check_ms;
    return (due + interval - 1) / interval * interval;
}

}  // namespace

bool is_marked(ErrorCode answer) {
    // A partition that can't hold markers has no transactional records either. All else is tried
    // again, refusals included (47, 52): they tell of a newer coordinator, whose election ends this
    // one. If there is none, the transaction must still end.
    return answer == ErrorCode::none || answer == ErrorCode::unsupported_version ||
           answer == ErrorCode::unsupported_for_message_format;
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
    for (auto& one : base::entries_in(ids_, range)) {
        auto& entry = one.second;
        const auto state = entry.value->state;
        if (state == State::ongoing) entry.due = time_out_of(*entry.value, now, *config_);
        if (is_prepared(state)) begin_markers(one, turn);
        set_alarm(one);
    }
    return std::move(turn.effects);
}

Effects Transactions::persisted(Now now, WriteId write, ErrorCode error) {
    Turn turn{now, {}};
    const auto owner = writes_.extract(write);
    CHECK(!owner.empty()) << "write " << write << " has been reported before, or never made";
    const auto it = ids_.find(owner.mapped());
    if (it == ids_.end()) return {};
    auto& one = *it;
    auto& [id, entry] = one;
    const bool holds = error == ErrorCode::none;
    const bool completes = entry.completing && entry.completing->write == write;
    auto& told = completes ? entry.completing : entry.pending;
    if (!told || told->write != write) return {};  // the record after it is committed already
    auto pending = *std::exchange(told, std::nullopt);
    if (!completes && entry.completing) {
        if (holds) memory_ -= memory_of(id, entry.completing->next);
        else entry.pending = std::move(entry.completing);
        entry.completing.reset();
    }
    if (holds) committed(one, std::move(pending), turn);
    else failed(one, pending, error, turn);
    return std::move(turn.effects);
}

void Transactions::committed(One& one, Pending pending, Turn& turn) {
    auto& [id, entry] = one;
    if (!pending.next) return erase(id);
    const bool was_open = entry.value && entry.value->state == State::ongoing;
    set_value(one, std::move(pending.next));
    turn.answer(pending.answer.to, pending.answer.error, pending.answer.producer);
    if (is_prepared(entry.value->state)) begin_markers(one, turn);
    else if (entry.value->state != State::ongoing) entry.due = never;
    else if (!was_open) entry.due = time_out_of(*entry.value, turn.now, *config_);
    set_alarm(one);
}

void Transactions::failed(One& one, const Pending& pending, ErrorCode error, Turn& turn) {
    auto& [id, entry] = one;
    turn.answer(pending.answer.to, answer_for_failed_write(error));
    memory_ -= memory_of(id, pending.next);
    if (!entry.value) return erase(id);
    const auto again = turn.now.instant + config_->write_retry_ms;
    if (is_prepared(entry.value->state)) entry.due = again;
    else if (entry.value->state == State::ongoing) entry.due = std::max(entry.due, again);
    set_alarm(one);
}

// ------------------------------------------------------------------------------------- markers

void Transactions::begin_markers(One& one, Turn& turn) {
    auto& [id, entry] = one;
    const auto& partitions = entry.value->partitions;
    if (partitions.empty()) return complete(one, turn);
    entry.due = never;
    entry.marking = Marking{.id = {coordinator_epoch_, ++last_markers_},
                            .left = partitions,
                            .unasked = {},
                            .retry_ms = config_->marker_retry_ms};
    markings_.emplace(entry.marking->id, id);
    send_markers(one, partitions, turn);
}

void Transactions::send_markers(const One& one, std::set<Partition> partitions, Turn& turn) const {
    const auto& [id, entry] = one;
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
    if (owner == markings_.end()) return {};  // of an earlier coordinator
    auto& one = *ids_.find(owner->second);
    auto& [id, entry] = one;
    auto& marking = *entry.marking;
    if (!marking.left.contains(partition)) return {};
    if (!is_marked(error)) {
        marking.unasked.insert(partition);
        entry.due = std::min(entry.due, now.instant + marking.retry_ms);
    } else {
        marking.left.erase(partition);
        marking.unasked.erase(partition);
        if (marking.left.empty()) {
            markings_.erase(owner);
            entry.marking.reset();
            complete(one, turn);
        }
    }
    set_alarm(one);
    return std::move(turn.effects);
}

void Transactions::complete(One& one, Turn& turn) {
    write(one, transactions::complete(*one.second.value, turn.now.wall), {}, turn);
}

// -------------------------------------------------------------------------------------- timing

Effects Transactions::tick(Now now) {
    Turn turn{now, {}};
    for (size_t left = max_ids_in_a_turn; left > 0 && alarm() <= now.instant; --left) {
        auto& one = *ids_.find(alarms_.begin()->second);
        auto& [id, entry] = one;
        const auto& held = *entry.value;
        if (held.state == State::ongoing) {
            write(one, fence(held, held.producer.epoch, given(now)), {}, turn);
        } else if (entry.marking) {
            auto& marking = *entry.marking;
            marking.retry_ms = std::min(2 * marking.retry_ms, config_->marker_retry_max_ms);
            entry.due = never;
            send_markers(one, std::exchange(marking.unasked, {}), turn);
        } else {
            complete(one, turn);
        }
        set_alarm(one);
    }
    return std::move(turn.effects);
}

Effects Transactions::expire(Now now, const base::KeyRange& range) {
    Turn turn{now, {}};
    for (auto& one : base::entries_in(ids_, range)) {
        const auto& entry = one.second;
        if (entry.pending) continue;
        const auto& held = *entry.value;
        if (held.state != State::empty && !is_complete(held.state)) continue;
        if (now.wall - held.last_update >= config_->expiration_ms)
            write(one, std::nullopt, {}, turn);
    }
    return std::move(turn.effects);
}

Effects Transactions::stop(Now now, ErrorCode why) {
    Turn turn{now, {}};
    for (const auto& [write, id] : writes_) {
        const auto it = ids_.find(id);
        if (it != ids_.end() && it->second.pending && it->second.pending->write == write)
            turn.answer(it->second.pending->answer.to, why);
    }
    for (const auto& [request, to] : waiting_) turn.answer(to, why);
    return std::move(turn.effects);
}

void Transactions::set_alarm(One& one) {
    auto& [id, entry] = one;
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
