#include "services/transactions/decisions.h"

#include <algorithm>
#include <limits>

namespace transactions {

using kafka::ErrorCode;

namespace {

int16_t next_epoch(int16_t epoch) {
    return epoch == std::numeric_limits<int16_t>::max() ? epoch : static_cast<int16_t>(epoch + 1);
}

/// The producer that is accepted once a prepared transaction is complete.
Producer producer_after(const TransactionValue& prepared) {
    if (prepared.next_producer_id >= 0) return {prepared.next_producer_id, 0};
    return prepared.producer;
}

/// Assigns the id to the requesting client, with no open transaction.
Decision assign_to_client(TransactionValue next, const InitProducerId& request,
                          base::TimestampMs now) {
    next.state = State::empty;
    next.timeout_ms = request.timeout_ms;
    next.last_update = now;
    next.start = -1;
    const auto producer = next.producer;
    return {.producer = producer, .next = std::move(next)};
}

/// KIP-890: each end bumps the epoch, so that a late request can't affect the next transaction.
Decision prepare_with_new_epoch(const TransactionValue& current, bool commit,
                                const DecisionContext& context) {
    auto next = current;
    next.state = commit ? State::prepare_commit : State::prepare_abort;
    next.last_epoch = current.producer.epoch;
    next.producer.epoch = next_epoch(current.producer.epoch);
    const bool exhausted = current.producer.epoch >= last_client_epoch;
    if (exhausted) next.next_producer_id = context.new_id;
    next.client_version = 2;
    next.last_update = context.now;
    if (current.state != State::ongoing) next.start = context.now;
    const auto producer = producer_after(next);
    return {.producer = producer, .next = std::move(next), .uses_new_id = exhausted};
}

/// A retry of an end that has already been decided. A commit can find an abort only if it lost the
/// race against the coordinator's own abort (KAFKA-20785).
Decision repeated_end(const TransactionValue& current, bool commit) {
    const bool committed =
        current.state == State::prepare_commit || current.state == State::complete_commit;
    if (commit && !committed) return {ErrorCode::producer_fenced};
    if (!commit && committed) return {ErrorCode::invalid_txn_state};
    if (is_prepared(current.state)) return {ErrorCode::concurrent_transactions};
    // The producer was fenced at the last epoch, and the fencing epoch is never given to a client.
    if (current.producer.epoch > last_client_epoch) return {ErrorCode::producer_fenced};
    return {.producer = current.producer};
}

Decision end_with_new_epoch(const TransactionValue& current, const EndTransaction& request,
                            const DecisionContext& context) {
    const auto& [id, epoch] = request.producer;
    const auto ended_by =
        is_complete(current.state) ? current.previous_producer_id : current.producer.id;
    // In the old protocol, the last epoch belongs to a client that has been fenced.
    const bool repeated = (is_prepared(current.state) || is_complete(current.state)) &&
                          current.client_version >= 2 && epoch >= 0 &&
                          epoch == current.last_epoch && id == ended_by;
    if (repeated) return repeated_end(current, request.commit);
    // The client already has the next epoch, possibly of the next producer id.
    if (is_prepared(current.state)) return {ErrorCode::concurrent_transactions};
    if (id != current.producer.id) return {ErrorCode::invalid_producer_id_mapping};
    if (epoch != current.producer.epoch) return {ErrorCode::producer_fenced};
    return prepare_with_new_epoch(current, request.commit, context);
}

/// Without an epoch bump, a retried end is indistinguishable from the next transaction's end.
Decision end_with_same_epoch(const TransactionValue& current, const EndTransaction& request,
                             const DecisionContext& context) {
    if (request.producer.id != current.producer.id) return {ErrorCode::invalid_producer_id_mapping};
    if (request.producer.epoch != current.producer.epoch) return {ErrorCode::producer_fenced};
    const auto prepared = request.commit ? State::prepare_commit : State::prepare_abort;
    const auto completed = request.commit ? State::complete_commit : State::complete_abort;
    if (current.state == prepared) return {ErrorCode::concurrent_transactions};
    if (current.state == completed) return {.producer = current.producer};
    if (current.state != State::ongoing) return {ErrorCode::invalid_txn_state};
    auto next = current;
    next.state = prepared;
    next.client_version = request.client_version;
    next.last_update = context.now;
    return {.producer = current.producer, .next = std::move(next)};
}

}  // namespace

Decision initialize(const TransactionValue* current, const InitProducerId& request,
                    const DecisionContext& context) {
    if (current == nullptr) {
        auto first = assign_to_client({.producer = {context.new_id, 0}}, request, context.now);
        first.uses_new_id = true;
        return first;
    }
    if (is_prepared(current->state)) return {ErrorCode::concurrent_transactions};
    const auto& expected = request.expected;
    const bool is_resuming = expected.id >= 0;
    // The response to its last request was lost, possibly with a new producer id in it.
    const bool repeated =
        is_resuming && expected != current->producer && expected.epoch == current->last_epoch &&
        (expected.id == current->producer.id ||
         (expected.id == current->previous_producer_id && expected.epoch >= last_client_epoch));
    if (is_resuming && expected != current->producer && !repeated)
        return {ErrorCode::producer_fenced};
    if (current->state == State::ongoing) {
        // The client did get the response, as it has begun a transaction since.
        if (repeated) return {.producer = current->producer};
        // The client retries, and then finds the transaction aborted.
        return {.error = ErrorCode::concurrent_transactions,
                .next = fence(*current, expected.epoch, context)};
    }
    auto next = *current;
    if (repeated && current->producer.epoch <= last_client_epoch)
        return assign_to_client(std::move(next), request, context.now);
    next.last_epoch = expected.epoch;
    const bool exhausted = current->producer.epoch >= last_client_epoch;
    if (exhausted) {
        next.previous_producer_id = current->producer.id;
        next.producer = {context.new_id, 0};
    } else {
        next.producer.epoch = next_epoch(current->producer.epoch);
    }
    auto decision = assign_to_client(std::move(next), request, context.now);
    decision.uses_new_id = exhausted;
    return decision;
}

Decision add(const TransactionValue& current, const AddPartitions& request,
             const DecisionContext& context) {
    // Checked first, because the client may already have the next producer id.
    if (is_prepared(current.state)) return {ErrorCode::concurrent_transactions};
    if (request.producer.id != current.producer.id) return {ErrorCode::invalid_producer_id_mapping};
    if (request.producer.epoch != current.producer.epoch) return {ErrorCode::producer_fenced};
    const bool open = current.state == State::ongoing;
    if (request.partitions.empty() ||
        (open && std::ranges::includes(current.partitions, request.partitions)))
        return {};
    auto next = current;
    next.state = State::ongoing;
    next.partitions.insert(request.partitions.begin(), request.partitions.end());
    next.client_version = request.client_version;
    next.last_update = context.now;
    if (!open) next.start = context.now;
    return {.next = std::move(next)};
}

Decision end(const TransactionValue& current, const EndTransaction& request,
             const DecisionContext& context) {
    return request.client_version >= 2 ? end_with_new_epoch(current, request, context)
                                       : end_with_same_epoch(current, request, context);
}

ErrorCode verify(const TransactionValue& current, Producer producer) {
    if (producer.id != current.producer.id) return ErrorCode::invalid_producer_id_mapping;
    if (producer.epoch != current.producer.epoch) return ErrorCode::producer_fenced;
    if (is_prepared(current.state)) return ErrorCode::concurrent_transactions;
    return ErrorCode::none;
}

TransactionValue fence(const TransactionValue& current, int16_t last_epoch,
                       const DecisionContext& context) {
    auto next = current;
    next.state = State::prepare_abort;
    // In the old protocol, markers could not distinguish the client's next transaction from this
    // one.
    next.last_epoch = context.transaction_version >= 2 ? last_epoch : int16_t{-1};
    next.producer.epoch = next_epoch(current.producer.epoch);
    next.client_version = context.transaction_version >= 2 ? 2 : 0;
    next.last_update = context.now;
    return next;
}

TransactionValue complete(const TransactionValue& current, base::TimestampMs now) {
    auto next = current;
    next.state =
        current.state == State::prepare_commit ? State::complete_commit : State::complete_abort;
    next.previous_producer_id = current.producer.id;
    next.producer = producer_after(current);
    next.next_producer_id = -1;
    next.partitions.clear();
    next.last_update = now;
    return next;
}

}  // namespace transactions
