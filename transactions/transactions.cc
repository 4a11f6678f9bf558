#include "transactions/transactions.h"

#include <algorithm>
#include <array>

#include "base/check.h"

namespace transactions {

using kafka::ErrorCode;

namespace {

/// What is wrong with the request whatever the id's state is.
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

/// Before KIP-890 a fenced client is told so at once. Since then its epoch may be that which the
/// record on its way gives it.
ErrorCode while_pending(const TransactionValue* held, const EndTransaction& request) {
    if (request.client_version >= 2 || held == nullptr) return ErrorCode::concurrent_transactions;
    const auto error = verify(*held, request.producer);
    return error == ErrorCode::none ? ErrorCode::concurrent_transactions : error;
}

constexpr std::array<std::string_view, 6> names{"Empty",        "Ongoing",        "PrepareCommit",
                                                "PrepareAbort", "CompleteCommit", "CompleteAbort"};

/// States that Kafka has beside these, for as long as a record is on its way.
constexpr std::array<std::string_view, 2> never_held{"Dead", "PrepareEpochFence"};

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

Given Transactions::given(Now now) const {
    return {.now = now.wall,
            .transaction_version = config_->transaction_version,
            .new_id = unused_producer_ids_.empty() ? -1 : unused_producer_ids_.back()};
}

// ------------------------------------------------------------------------------------ requests

Effects Transactions::initialize(Now now, const InitProducerId& request, RequestId to) {
    Turn turn{now, {}};
    if (const auto error = check(request, *config_); error != ErrorCode::none)
        turn.answer(to, error);
    else decide(request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(const InitProducerId& request, RequestId to, Turn& turn) {
    const auto it = ids_.find(request.transactional_id);
    if (it != ids_.end() && it->second.pending)
        return turn.answer(to, ErrorCode::concurrent_transactions);
    if (it == ids_.end() && room_used() >= 1) {
        ++turn.effects.refused_ids;
        return turn.answer(to, ErrorCode::policy_violation);
    }
    auto decision =
        transactions::initialize(find(request.transactional_id), request, given(turn.now));
    if (has_producer_id(decision, request, to, turn))
        carry_out(request.transactional_id, std::move(decision), to, turn);
}

Effects Transactions::add(Now now, const AddPartitions& request, RequestId to) {
    Turn turn{now, {}};
    const auto it = ids_.find(request.transactional_id);
    if (request.transactional_id.empty()) turn.answer(to, ErrorCode::invalid_request);
    else if (it == ids_.end()) turn.answer(to, ErrorCode::invalid_producer_id_mapping);
    else decide(*it, request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(One& one, const AddPartitions& request, RequestId to, Turn& turn) {
    auto& [id, entry] = one;
    // All partitions have the markers of the last transaction: the next one need not wait for the
    // record that says so, as its own says it too.
    const bool completes = entry.completes();
    if (entry.pending && !completes) return turn.answer(to, ErrorCode::concurrent_transactions);
    auto decision = transactions::add(completes ? *entry.pending->next : *entry.value, request,
                                      given(turn.now));
    if (completes && !decision.next) return turn.answer(to, ErrorCode::concurrent_transactions);
    carry_out(id, std::move(decision), to, turn);
}

Effects Transactions::end(Now now, const EndTransaction& request, RequestId to) {
    Turn turn{now, {}};
    decide(request, to, turn);
    return std::move(turn.effects);
}

void Transactions::decide(const EndTransaction& request, RequestId to, Turn& turn) {
    const auto it = ids_.find(request.transactional_id);
    if (request.transactional_id.empty()) return turn.answer(to, ErrorCode::invalid_request);
    if (it == ids_.end()) return turn.answer(to, ErrorCode::invalid_producer_id_mapping);
    auto& [id, entry] = *it;
    if (entry.pending) return turn.answer(to, while_pending(find(id), request));
    auto decision = transactions::end(*entry.value, request, given(turn.now));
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
        turn.answer(to, ErrorCode::coordinator_load_in_progress);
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
        // Kafka's own answer here, and one that every client tries again after.
        turn.answer(waiting_.front().second, ErrorCode::coordinator_load_in_progress);
        waiting_.pop_front();
    }
    // What waits is decided anew: it may not need the id any more.
    while (!waiting_.empty() && !unused_producer_ids_.empty()) {
        const auto [request, to] = std::move(waiting_.front());
        waiting_.pop_front();
        std::visit([&, to = to](const auto& r) { decide(r, to, turn); }, request);
    }
    return std::move(turn.effects);
}

void Transactions::carry_out(const std::string& id, Decision decision, RequestId to, Turn& turn) {
    if (!decision.next) return turn.answer(to, decision.error, decision.producer);
    write(*ids_.try_emplace(id).first, std::move(decision.next),
          {to, decision.error, decision.producer}, turn);
}

void Transactions::write(One& one, std::optional<TransactionValue> next, Answer answer,
                         Turn& turn) {
    auto& [id, entry] = one;
    CHECK(!entry.pending || entry.completes()) << id << " has a record on its way to the log";
    auto record = next ? to_record(id, *next, config_->transaction_version) : tombstone(id);
    // Only what grows is refused: a transaction must always be able to end.
    const size_t held = entry.value && !entry.pending ? entry.value->partitions.size() : 0;
    const Memory memory = memory_of(id, next);
    if (next && next->partitions.size() > held &&
        (record.key.size() + record.value->size() > config_->record_max_bytes ||
         memory_.of_partitions + memory.of_partitions > config_->memory_max_bytes))
        return turn.answer(answer.to, ErrorCode::policy_violation);
    memory_ += memory;
    if (entry.pending) entry.completing = std::move(entry.pending);
    entry.pending = Pending{++last_write_, std::move(next), answer};
    writes_.emplace(last_write_, id);
    turn.effects.writes.push_back({last_write_, std::move(record), id});
    set_alarm(one);
}

Transactions::Memory Transactions::memory_of(const std::string& id,
                                             const std::optional<TransactionValue>& value) {
    if (!value) return {};
    constexpr size_t node = 48;  // of a map or a set, with what the allocator adds
    size_t bytes = 0;
    for (const auto& p : value->partitions) bytes += node + sizeof(Partition) + p.topic.size();
    return {node + sizeof(One) + id.size() + bytes, bytes};
}

double Transactions::room_used() const {
    const auto share = [](size_t used, size_t max) {
        return static_cast<double>(used) / static_cast<double>(max);
    };
    return std::max(share(ids_.size(), config_->ids_max),
                    share(memory_.all, config_->memory_max_bytes));
}

void Transactions::set_value(One& one, std::optional<TransactionValue> next) {
    auto& value = one.second.value;
    memory_ -= memory_of(one.first, value);
    if (value && is_open(value->state))
        open_until_.erase(open_until_.find(value->start + value->timeout_ms));
    value = std::move(next);
    if (value && is_open(value->state)) open_until_.insert(value->start + value->timeout_ms);
}

// ------------------------------------------------------------------------------------- queries

Transactions::Figures Transactions::figures(Now now) const {
    Figures figures{.ids = ids_.size(), .open = open_until_.size(), .used = room_used()};
    if (!open_until_.empty())
        figures.overdue_ms = std::max<int64_t>(now.wall - *open_until_.begin(), 0);
    return figures;
}

std::vector<ErrorCode> Transactions::verify(const AddPartitions& request) const {
    const auto* held = find(request.transactional_id);
    const auto error = held == nullptr ? ErrorCode::invalid_producer_id_mapping
                                       : transactions::verify(*held, request.producer);
    std::vector<ErrorCode> errors;
    for (const auto& partition : request.partitions)
        errors.push_back(error != ErrorCode::none               ? error
                         : held->partitions.contains(partition) ? ErrorCode::none
                                                                : ErrorCode::transaction_abortable);
    return errors;
}

kafka::DescribeTransactionsResponse::TransactionState Transactions::describe(
    const std::string& transactional_id) const {
    kafka::DescribeTransactionsResponse::TransactionState described;
    described.transactional_id = transactional_id;
    const auto* held = find(transactional_id);
    if (held == nullptr) {
        described.error_code = transactional_id.empty() ? ErrorCode::invalid_request
                                                        : ErrorCode::transactional_id_not_found;
        return described;
    }
    described.transaction_state = name(held->state);
    described.transaction_timeout_ms = held->timeout_ms;
    described.transaction_start_time_ms = held->start;
    described.producer_id = held->producer.id;
    described.producer_epoch = held->producer.epoch;
    for (const auto& [topic, index] : held->partitions) {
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
            std::ranges::find(never_held, state) == never_held.end())
            unknown.push_back(state);
    return unknown;
}

std::vector<ListedTransaction> Transactions::list(const kafka::ListTransactionsRequest& request,
                                                  Now now, const base::KeyRange& range) const {
    const auto wanted = [](const auto& filter, const auto& value) {
        return filter.empty() || std::ranges::find(filter, value) != filter.end();
    };
    std::vector<ListedTransaction> listed;
    for (const auto& [id, entry] : base::entries_in(ids_, range)) {
        if (!entry.value) continue;
        const auto& held = *entry.value;
        if (!wanted(request.state_filters, name(held.state)) ||
            !wanted(request.producer_id_filters, held.producer.id))
            continue;
        if (request.duration_filter >= 0 &&
            (!is_open(held.state) || now.wall - held.start <= request.duration_filter))
            continue;
        listed.push_back({id, held.producer.id, std::string(name(held.state))});
    }
    return listed;
}

}  // namespace transactions
