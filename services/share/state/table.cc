#include "services/share/state/table.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>

#include "common/base/check.h"
#include "services/share/state/batches.h"

namespace share::state {

using kafka::ErrorCode;

namespace {

constexpr size_t max_keys_per_step = 250;

kafka::Error not_initialized() {
    return {ErrorCode::invalid_request, "The share partition is not initialized."};
}

kafka::Error fenced(ErrorCode code, const std::string& kind, int32_t sent, int32_t stored) {
    return {code, "The " + kind + " epoch is " + std::to_string(stored) + ", not " +
                      std::to_string(sent) + "."};
}

std::optional<kafka::Error> check_leader_epoch(const State& state, base::LeaderEpoch epoch) {
    if (epoch == -1 || epoch >= state.leader_epoch) return std::nullopt;
    return fenced(ErrorCode::fenced_leader_epoch, "leader", epoch, state.leader_epoch);
}

std::optional<kafka::Error> check_write(const State& state, const WriteRequest& request) {
    if (auto error = check_leader_epoch(state, request.leader_epoch)) return error;
    if (request.state_epoch != -1 && request.state_epoch != state.state_epoch)
        return fenced(ErrorCode::fenced_state_epoch, "state", request.state_epoch,
                      state.state_epoch);
    // A group that is deleted and created again repeats its state epochs.
    if (request.leader_epoch != -1 && state.leader_epoch == -1)
        return kafka::Error{ErrorCode::fenced_state_epoch,
                            "The state has not been read since it was initialized."};
    if (request.start_offset < kNoStartOffset || !std::ranges::all_of(request.batches, is_valid))
        return kafka::Error{ErrorCode::invalid_request, "Invalid start offset or state batch."};
    return std::nullopt;
}

void merge_update(State& state, const Update& update) {
    state.leader_epoch = std::max(state.leader_epoch, update.leader_epoch);
    state.start_offset = std::max(state.start_offset, update.start_offset);
    state.delivery_complete_count = update.delivery_complete_count;
    state.batches = merge(state.batches, update.batches, state.start_offset);
}

Record next_snapshot(const Key& key, const Snapshot* previous, State state, base::TimestampMs now) {
    // The epoch only labels records, so it may wrap around.
    const auto epoch = previous ? static_cast<uint32_t>(previous->snapshot_epoch) + 1 : 0;
    return {key, Snapshot{static_cast<int32_t>(epoch), std::move(state), now, now}};
}

}  // namespace

// ----------------------------------------------------------------------------------- decisions

Table::Decision Table::decide(base::TimestampMs now, const Stored* current,
                              const InitializeRequest& request) const {
    if (request.start_offset < kNoStartOffset)
        return {{{ErrorCode::invalid_request, "Invalid start offset."}}};
    if (current == nullptr && entries_.size() >= config_.max_share_partitions)
        return {{{ErrorCode::invalid_request,
                  "The coordinator is full: delete the offsets of unused share groups."}}};
    if (current != nullptr && request.state_epoch != -1) {
        const int32_t stored = current->state.state_epoch;
        if (request.state_epoch == stored) return {};
        if (request.state_epoch < stored)
            return {{fenced(ErrorCode::fenced_state_epoch, "state", request.state_epoch, stored)}};
    }
    State state;
    state.state_epoch = request.state_epoch;
    state.leader_epoch = -1;
    state.start_offset = request.start_offset;
    state.delivery_complete_count = request.start_offset == kNoStartOffset ? -1 : 0;
    return {{}, next_snapshot(request.key, current, std::move(state), now)};
}

Table::Decision Table::decide(base::TimestampMs now, const Stored* current,
                              const ReadRequest& request) {
    if (current == nullptr) return {{not_initialized()}};
    if (auto error = check_leader_epoch(current->state, request.leader_epoch)) return {{*error}};
    State state = current->state;
    if (request.leader_epoch == -1) return {{{}, std::move(state)}};
    // Written even if the epoch is unchanged: the commit proves that no other coordinator has a
    // newer state.
    state.leader_epoch = request.leader_epoch;
    return {{{}, state}, next_snapshot(request.key, current, state, now)};
}

Table::Decision Table::decide(base::TimestampMs now, const Stored* current,
                              const WriteRequest& request) const {
    if (current == nullptr) return {{not_initialized()}};
    if (auto error = check_write(current->state, request)) return {{*error}};
    Update update{.snapshot_epoch = current->snapshot_epoch,
                  .leader_epoch = current->state.leader_epoch,
                  .start_offset = request.start_offset,
                  .delivery_complete_count = request.delivery_complete_count,
                  .batches = merge({}, request.batches, request.start_offset)};
    // The count of a late write includes records that the start offset has passed since.
    if (request.start_offset != kNoStartOffset &&
        request.start_offset < current->state.start_offset)
        update.delivery_complete_count = current->state.delivery_complete_count;
    // Each batch of the update may split a stored one in two.
    const size_t max_batches = current->state.batches.size() + 2 * update.batches.size();
    if (current->updates < config_.updates_per_snapshot && max_batches <= config_.max_state_batches)
        return {{}, Record{request.key, std::move(update)}};
    State state = current->state;
    merge_update(state, update);
    if (state.batches.size() > config_.max_state_batches)
        return {{{ErrorCode::invalid_request, "The share partition has too many state batches."}}};
    return {{}, next_snapshot(request.key, current, std::move(state), now)};
}

Table::Decision Table::decide(base::TimestampMs, const Stored* current,
                              const DeleteRequest& request) {
    if (current == nullptr) return {};
    return {{}, Record{request.key, Tombstone{}}};
}

Table::Decision Table::decide(base::TimestampMs, const Stored* current, const SummaryRequest&) {
    Decision decision;
    if (current != nullptr) static_cast<StateSummary&>(decision.response.state) = current->state;
    return decision;
}

Effects Table::submit(base::TimestampMs now, const Request& request, RequestId id) {
    const Key& key = key_of(request);
    auto name = to_string(key);
    auto entry = entries_.find(name);
    const Stored* current = nullptr;
    if (entry != entries_.end())
        if (const auto& latest = entry->second.latest()) current = &*latest;
    auto decision =
        std::visit([&](const auto& r) { return this->decide(now, current, r); }, request);

    Effects effects;
    if (decision.record) {
        if (entry == entries_.end()) entry = entry_of(std::move(name), key);
        write(entry, *std::move(decision.record), effects);
    }
    const bool waits = entry != entries_.end() && !entry->second.in_flight.empty();
    auto& responses =
        waits ? in_flight_.at(entry->second.in_flight.back()).responses : effects.responses;
    responses.emplace_back(id, std::move(decision.response));
    return effects;
}

// -------------------------------------------------------------------------------------- writes

void Table::apply(std::optional<Stored>& stored, const Record& record) {
    if (const auto* snapshot = std::get_if<Snapshot>(&record.value)) {
        stored = Stored{*snapshot};
    } else if (const auto* update = std::get_if<Update>(&record.value)) {
        // Its snapshot may be pruned. Then a later snapshot or a tombstone follows.
        if (!stored) return;
        merge_update(stored->state, *update);
        ++stored->updates;
    } else {
        stored.reset();
    }
}

Table::Entries::iterator Table::entry_of(std::string id, const Key& key) {
    const auto [entry, is_new] = entries_.try_emplace(std::move(id));
    if (is_new) entry->second.key = key;
    return entry;
}

void Table::write(Entries::iterator at, Record record, Effects& effects) {
    auto& entry = at->second;
    if (entry.in_flight.empty()) entry.pending = entry.committed;
    apply(entry.pending, record);
    entry.in_flight.push_back(++last_write_);
    effects.writes.emplace_back(last_write_, record);
    in_flight_.emplace(last_write_, InFlight{at, std::move(record), {}});
}

void Table::commit(Entry& entry, base::Offset offset, const Record& record) {
    const auto* snapshot = std::get_if<Snapshot>(&record.value);
    if (!std::holds_alternative<Update>(record.value)) {
        if (entry.committed) snapshot_offsets_.erase(snapshot_offsets_.find(entry.snapshot_offset));
        if (snapshot != nullptr) snapshot_offsets_.insert(offset);
        entry.snapshot_offset = offset;
    }
    apply(entry.committed, record);
    last_offset_ = offset;
    if (snapshot == nullptr || snapshot->create_timestamp == snapshot->write_timestamp)
        last_change_offset_ = offset;
}

void Table::erase_if_unused(Entries::iterator at) {
    if (!at->second.in_flight.empty()) return;
    at->second.pending.reset();
    if (!at->second.committed) entries_.erase(at);
}

void Table::replay(base::Offset offset, const Record& record) {
    const auto entry = entry_of(to_string(record.key), record.key);
    commit(entry->second, offset, record);
    erase_if_unused(entry);
}

Effects Table::committed(WriteId id, base::Offset offset) {
    auto done = std::move(in_flight_.extract(id).mapped());
    auto& entry = done.entry->second;
    CHECK(entry.in_flight.front() == id) << "writes are committed in order";
    entry.in_flight.erase(entry.in_flight.begin());
    commit(entry, offset, done.record);
    erase_if_unused(done.entry);
    return {.responses = std::move(done.responses)};
}

Effects Table::failed(WriteId id) {
    const auto at = in_flight_.at(id).entry;
    auto& entry = at->second;
    Effects effects;
    entry.pending = entry.committed;
    for (const WriteId other : entry.in_flight) {
        auto& write = in_flight_.at(other);
        if (other != id) apply(entry.pending, write.record);
        if (other < id) continue;
        // These responses were decided against a state that will never exist.
        for (const auto& [request, response] : std::exchange(write.responses, {}))
            effects.responses.emplace_back(request,
                                           Response{{ErrorCode::coordinator_not_available,
                                                     "The write to __share_group_state failed."}});
    }
    std::erase(entry.in_flight, id);
    in_flight_.erase(id);
    erase_if_unused(at);
    return effects;
}

// ------------------------------------------------------------------------------------- pruning

base::KeyRange Table::next_range(const std::string& from) const {
    return base::next_range(entries_, from, max_keys_per_step);
}

Effects Table::sweep(base::TimestampMs now, const base::KeyRange& range,
                     const std::function<bool(const base::TopicPartition&)>& exists) {
    Effects effects;
    const auto entries = base::entries_in(entries_, range);
    for (auto at = entries.begin(); at != entries.end(); ++at) {
        const auto& entry = at->second;
        const auto& latest = entry.latest();
        if (!latest) continue;
        // Once nothing has changed after the snapshots, rewriting them would free nothing.
        const bool is_cold =
            entry.snapshot_offset < last_change_offset_ &&
            std::abs(now - latest->write_timestamp) >= config_.cold_snapshot_interval_ms;
        if (!exists(entry.key.partition)) {
            write(at, {entry.key, Tombstone{}}, effects);
        } else if (is_cold) {
            auto record = next_snapshot(entry.key, &*latest, latest->state, now);
            std::get<Snapshot>(record.value).create_timestamp = latest->create_timestamp;
            write(at, std::move(record), effects);
        }
    }
    return effects;
}

base::Offset Table::first_needed_offset() const {
    return snapshot_offsets_.empty() ? last_offset_ : *snapshot_offsets_.begin();
}

const State* Table::find(const Key& key) const {
    const auto entry = entries_.find(to_string(key));
    if (entry == entries_.end()) return nullptr;
    const auto& committed = entry->second.committed;
    return committed ? &committed->state : nullptr;
}

}  // namespace share::state
