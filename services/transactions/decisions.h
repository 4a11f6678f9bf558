// Decides requests for a transactional id from its newest committed record alone. Nothing is
// modified here: a change is returned as a record to write, and takes effect once it is committed.
#pragma once
#include <cstdint>
#include <optional>

#include "common/base/time.h"
#include "common/kafka/errors.h"
#include "services/transactions/effects.h"
#include "services/transactions/records.h"

namespace transactions {

/// The highest epoch that a client is given. One more is reserved for fencing it.
constexpr int16_t last_client_epoch = 32'766;

struct Decision {
    kafka::ErrorCode error = kafka::ErrorCode::none;  // returned after the write, if any
    Producer producer = {};                           // returned to the client
    std::optional<TransactionValue> next = {};        // the record to write
    bool uses_new_id = false;                         // whether it uses DecisionContext::new_id
};

/// The inputs of a decision, other than the record and the request.
struct DecisionContext {
    base::TimestampMs now = 0;
    int16_t transaction_version = 2;  // of the cluster
    int64_t new_id = -1;              // an unused producer id, for when the epochs are exhausted
};

/// `current` is null for an id that has no record.
Decision initialize(const TransactionValue* current, const InitProducerId&, const DecisionContext&);
Decision add(const TransactionValue& current, const AddPartitions&, const DecisionContext&);
Decision end(const TransactionValue& current, const EndTransaction&, const DecisionContext&);
/// Checks that the producer may write. Does not check the transaction's partitions.
kafka::ErrorCode verify(const TransactionValue& current, Producer);

/// Aborts an open transaction on the coordinator's initiative, and fences its client. A client may
/// reinitialize with `last_epoch`; -1 allows none to.
TransactionValue fence(const TransactionValue& current, int16_t last_epoch, const DecisionContext&);
/// Completes a prepared transaction whose partitions all have their markers.
TransactionValue complete(const TransactionValue& current, base::TimestampMs now);

/// Decided, but not all partitions have their markers.
inline bool is_prepared(State s) { return s == State::prepare_commit || s == State::prepare_abort; }
inline bool is_complete(State s) {
    return s == State::complete_commit || s == State::complete_abort;
}

}  // namespace transactions
