#include "services/transactions/transactions.h"

#include <algorithm>
#include <array>

#include "common/base/check.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// The checks that don't depend on the id's state.
ErrorCode check(const InitProducerId& request, const Config& config) {
    const auto& expected = request.expected;
    if (request.transactional_id.empty()) return ErrorCode::invalid_request;
    if ((expected.id < 0) != (expected.epoch < 0)) return ErrorCode::invalid_request;
    if (request.two_phase_commit) return ErrorCode::transactional_id_authorization_failed;
    if (request.keep_prepared) return ErrorCode::unsupported_version;
    if (request.timeout_ms <= 0 || request.timeout_ms > config.max_timeout_ms)
        return ErrorCode::invalid_transaction_timeout;
    return ErrorCode::none;
}

/// The error for EndTxn while a write is pending. In the old protocol a fenced client is rejected
/// immediately. With KIP-890 its epoch may be the one that the pending record assigns.
ErrorCode error_while_pending(const TransactionValue* current, const EndTransaction& request) {
    if (request.client_version >= 2 || current == nullptr)
        return ErrorCode::concurrent_transactions;
    const auto error = verify(*current, request.producer);
    return error == ErrorCode::none ? ErrorCode::concurrent_transactions : error;
}

constexpr std::array<std::string_view, 6> names{"Empty",        "Ongoing",        "PrepareCommit",
                                                "PrepareAbort", "CompleteCommit", "CompleteAbort"};

/// Kafka's other states, which exist only while a record is in flight.
constexpr std::array<std::string_view, 2> transient_states{"Dead", "PrepareEpochFence"};

bool is_open(State s) { return s == State::ongoing || is_prepared(s); }

}  // namespace

std::string_view name(State state) { return names.at(static_cast<size_t>(state)); }

const TransactionValue* Transactions::find(const std::string& transactional_id) const {
    const auto it = ids_.find(transactional_id);
    return it == ids_.end() || !it->second.value ? nullptr : &*it->second.value;
}

const std::set<Partition>* Transactions::unmarked(const std::string& transactional_id) const {
    const auto it = ids_.find(transactional_id);
    return it == ids_.end() || !it->second.marking ? nullptr : &it->second.marking->left;
}

bool Transactions::is_committing() const {
    const auto is_decided = [](const std::optional<TransactionValue>& value) {
        return value && value->state == State::prepare_commit;
    };
    const auto writes_commit = [&](const auto& write) {
        const auto it = ids_.find(write.second);
        return it != ids_.end() && it->second.pending && is_decided(it->second.pending->next);
    };
    const auto marks_commit = [&](const auto& marking) {
        return is_decided(ids_.at(marking.second).value);
    };
    const auto is_end = [](const auto& request) {
        return std::holds_alternative<EndTransaction>(request.first);
    };
    return std::ranges::any_of(writes_, writes_commit) ||
           std::ranges::any_of(markings_, marks_commit) || std::ranges::any_of(waiting_, is_end);
}

DecisionContext Transactions::context(Now now) const {
    return {.now = now.wall,
            .transaction_version = config_->transaction_version,
            .new_id = unused_producer_ids_.empty() ? -1 : unused_producer_ids_.back()};
}

// ------------------------------------------------------------------------------------ requests

Effects Transactions::initialize(Now now, const InitProducerId& request, RequestId to) {
    Turn turn{now, {}};
    if (const auto error = check(request, *config_); error != ErrorCode::none)
        turn.respond(to, error);
    else decide(request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(const InitProducerId& request, RequestId to, Turn& turn) {
    const auto it = ids_.find(request.transactional_id);
    if (it != ids_.end() && it->second.pending)
        return turn.respond(to, ErrorCode::concurrent_transactions);
    if (it == ids_.end() && turn.now.is_short_of_memory)
        return turn.respond(to, ErrorCode::coordinator_not_available);
    if (it == ids_.end() && capacity_used() >= 1) {
        ++turn.effects.refused_ids;
        return turn.respond(to, ErrorCode::policy_violation);
    }
    auto decision =
        transactions::initialize(find(request.transactional_id), request, context(turn.now));
    if (has_producer_id(decision, request, to, turn))
        carry_out(request.transactional_id, std::move(decision), to, turn);
}

Effects Transactions::add(Now now, const AddPartitions& request, RequestId to) {
    Turn turn{now, {}};
    const auto it = ids_.find(request.transactional_id);
    if (request.transactional_id.empty()) turn.respond(to, ErrorCode::invalid_request);
    else if (it == ids_.end()) turn.respond(to, ErrorCode::invalid_producer_id_mapping);
    else decide(*it, request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(IdEntry& item, const AddPartitions& request, RequestId to, Turn& turn) {
    auto& [id, entry] = item;
    // Once all partitions have the previous transaction's markers, the next transaction need not
    // wait for the Complete* record: its own first record implies it.
    const bool completes = entry.completes();
    if (entry.pending && !completes) return turn.respond(to, ErrorCode::concurrent_transactions);
    auto decision = transactions::add(completes ? *entry.pending->next : *entry.value, request,
                                      context(turn.now));
    if (completes && !decision.next) return turn.respond(to, ErrorCode::concurrent_transactions);
    carry_out(id, std::move(decision), to, turn);
}

Effects Transactions::end(Now now, const EndTransaction& request, RequestId to) {
    Turn turn{now, {}};
    decide(request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(const EndTransaction& request, RequestId to, Turn& turn) {
    const auto it = ids_.find(request.transactional_id);
    if (request.transactional_id.empty()) return turn.respond(to, ErrorCode::invalid_request);
    if (it == ids_.end()) return turn.respond(to, ErrorCode::invalid_producer_id_mapping);
    auto& [id, entry] = *it;
    if (entry.pending) return turn.respond(to, error_while_pending(find(id), request));
    auto decision = transactions::end(*entry.value, request, context(turn.now));
    if (has_producer_id(decision, request, to, turn)) carry_out(id, std::move(decision), to, turn);
}

// ------------------------------------------------------------------------------------ carry out

bool Transactions::has_producer_id(const Decision& decision, NeedsProducerId request, RequestId to,
                                   Turn& turn) {
    if (!decision.uses_new_id) return true;
    if (!unused_producer_ids_.empty()) {
        unused_producer_ids_.pop_back();
        return true;
    }
    if (waiting_.size() >= config_->waiting_max) {
        turn.respond(to, ErrorCode::coordinator_load_in_progress);
        return false;
    }
    waiting_.emplace_back(std::move(request), to);
    ++turn.effects.new_producer_ids;
    return false;
}

Effects Transactions::new_producer_id(Now now, kafka::Outcome<int64_t> id) {
    Turn turn{now, {}};
    if (id) {
        unused_producer_ids_.push_back(*id);
    } else if (!waiting_.empty()) {
        // Kafka returns the same error here, and every client retries it.
        turn.respond(waiting_.front().second, ErrorCode::coordinator_load_in_progress);
        waiting_.pop_front();
    }
    // Waiting requests are decided again, as they may no longer need the id.
    while (!waiting_.empty() && !unused_producer_ids_.empty()) {
        const auto [request, to] = std::move(waiting_.front());
        waiting_.pop_front();
        std::visit([&, to = to](const auto& r) { decide(r, to, turn); }, request);
    }
    return std::move(turn.effects);
}

void Transactions::carry_out(const std::string& id, Decision decision, RequestId to, Turn& turn) {
    if (!decision.next) return turn.respond(to, decision.error, decision.producer);
    write(*ids_.try_emplace(id).first, std::move(decision.next),
          {to, decision.error, decision.producer}, turn);
}

void Transactions::write(IdEntry& item, std::optional<TransactionValue> next, Response response,
                         Turn& turn) {
    auto& [id, entry] = item;
    CHECK(!entry.pending || entry.completes()) << id << " has a record on its way to the log";
    auto record = next ? to_record(id, *next, config_->transaction_version) : tombstone(id);
    // Only growth is rejected: a transaction must always be able to end.
    const size_t current = entry.value && !entry.pending ? entry.value->partitions.size() : 0;
    const Memory memory = memory_of(id, next);
    if (next && next->partitions.size() > current &&
        (record.key.size() + record.value->size() > config_->record_max_bytes ||
         memory_.partitions_bytes + memory.partitions_bytes > config_->memory_max_bytes))
        return turn.respond(response.to, ErrorCode::policy_violation);
    memory_ += memory;
    if (entry.pending) entry.completing = std::move(entry.pending);
    entry.pending = Pending{++last_write_, std::move(next), response};
    writes_.emplace(last_write_, id);
    turn.effects.writes.push_back({last_write_, std::move(record), id});
    set_alarm(item);
}

Transactions::Memory Transactions::memory_of(const std::string& id,
                                             const std::optional<TransactionValue>& value) {
    if (!value) return {};
    constexpr size_t node = 48;  // a map or set node, with allocator overhead
    size_t bytes = 0;
    for (const auto& p : value->partitions) bytes += node + sizeof(Partition) + p.topic.size();
    return {node + sizeof(IdEntry) + id.size() + bytes, bytes};
}

double Transactions::capacity_used() const {
    const auto share = [](size_t used, size_t max) {
        return static_cast<double>(used) / static_cast<double>(max);
    };
    return std::max(share(ids_.size(), config_->ids_max),
                    share(memory_.all, config_->memory_max_bytes));
}

void Transactions::set_value(IdEntry& item, std::optional<TransactionValue> next) {
    auto& value = item.second.value;
    memory_ -= memory_of(item.first, value);
    if (value && is_open(value->state))
        open_until_.erase(open_until_.find(value->start + value->timeout_ms));
    value = std::move(next);
    if (value && is_open(value->state)) open_until_.insert(value->start + value->timeout_ms);
}

// ------------------------------------------------------------------------------------- queries

Transactions::Stats Transactions::stats(Now now) const {
    Stats stats{.ids = ids_.size(), .open = open_until_.size(), .used = capacity_used()};
    if (!open_until_.empty())
        stats.overdue_ms = std::max<int64_t>(now.wall - *open_until_.begin(), 0);
    return stats;
}

std::vector<ErrorCode> Transactions::verify(const AddPartitions& request) const {
    const auto* current = find(request.transactional_id);
    const auto error = current == nullptr ? ErrorCode::invalid_producer_id_mapping
                                          : transactions::verify(*current, request.producer);
    std::vector<ErrorCode> errors;
    for (const auto& partition : request.partitions)
        errors.push_back(error != ErrorCode::none ? error
                         : current->partitions.contains(partition)
                             ? ErrorCode::none
                             : ErrorCode::transaction_abortable);
    return errors;
}

kafka::DescribeTransactionsResponse::TransactionState Transactions::describe(
    const std::string& transactional_id) const {
    kafka::DescribeTransactionsResponse::TransactionState described;
    described.transactional_id = transactional_id;
    const auto* current = find(transactional_id);
    if (current == nullptr) {
        described.error_code = transactional_id.empty() ? ErrorCode::invalid_request
                                                        : ErrorCode::transactional_id_not_found;
        return described;
    }
    described.transaction_state = name(current->state);
    described.transaction_timeout_ms = current->timeout_ms;
    described.transaction_start_time_ms = current->start;
    described.producer_id = current->producer.id;
    described.producer_epoch = current->producer.epoch;
    for (const auto& [topic, index] : current->partitions) {
        if (described.topics.empty() || described.topics.back().topic != topic)
            described.topics.push_back({topic, {}});
        described.topics.back().partitions.push_back(index);
    }
    return described;
}

std::vector<std::string> unknown_states(const kafka::ListTransactionsRequest& request) {
    std::vector<std::string> unknown;
    for (const auto& state : request.state_filters)
        if (std::ranges::find(names, state) == names.end() &&
            std::ranges::find(transient_states, state) == transient_states.end())
            unknown.push_back(state);
    return unknown;
}

std::vector<ListedTransaction> Transactions::list(const kafka::ListTransactionsRequest& request,
                                                  Now now, const base::KeyRange& range) const {
    const auto matches = [](const auto& filter, const auto& value) {
        return filter.empty() || std::ranges::find(filter, value) != filter.end();
    };
    std::vector<ListedTransaction> listed;
    for (const auto& [id, entry] : base::entries_in(ids_, range)) {
        if (!entry.value) continue;
        const auto& current = *entry.value;
        if (!matches(request.state_filters, name(current.state)) ||
            !matches(request.producer_id_filters, current.producer.id))
            continue;
        if (request.duration_filter >= 0 &&
            (!is_open(current.state) || now.wall - current.start <= request.duration_filter))
            continue;
        listed.push_back({id, current.producer.id, std::string(name(current.state))});
    }
    return listed;
}

}  // namespace transactions
