// The records of __transaction_state, in Kafka's own formats: a 16-bit version, then the message.
#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "common/base/time.h"

namespace transactions {

/// A producer id and its epoch. A higher epoch fences lower ones.
struct Producer {
    int64_t id = -1;
    int16_t epoch = -1;

    auto operator<=>(const Producer&) const = default;
};

struct Partition {
    std::string topic;
    int32_t index = 0;

    auto operator<=>(const Partition&) const = default;
};

/// The values are Kafka's, and are stored in the records.
enum class State : int8_t {
    empty = 0,
    ongoing = 1,
    prepare_commit = 2,  // decided: markers go to the partitions
    prepare_abort = 3,
    complete_commit = 4,  // every partition has its marker
    complete_abort = 5,
};

/// The value of a transactional id's newest record. With `client_version` 2 the transaction ends
/// with an epoch bump (KIP-890). The protocol is chosen per client, not per cluster.
struct TransactionValue {
    Producer producer;
    int64_t previous_producer_id = -1;  // used by the last transaction
    int64_t next_producer_id = -1;      // takes over when this transaction is complete
    int16_t last_epoch = -1;            // the client's epoch before `producer`; identifies a retry
    int32_t timeout_ms = 0;
    State state = State::empty;
    std::set<Partition> partitions;
    base::TimestampMs last_update = -1;
    base::TimestampMs start = -1;  // when the transaction's first partition was added
    int16_t client_version = 0;

    bool operator==(const TransactionValue&) const = default;
};

/// An encoded record. One without a value is a tombstone.
struct Record {
    base::Bytes key;
    std::optional<base::Bytes> value;

    bool operator==(const Record&) const = default;
};

/// A parsed record.
struct TransactionRecord {
    std::string transactional_id;
    std::optional<TransactionValue> value;
};

/// Encodes a record as Kafka does at that level of `transaction.version`: value version 0, which
/// has no tagged fields, at level 0, and version 1 otherwise.
Record to_record(const std::string& transactional_id, const TransactionValue&,
                 int16_t transaction_version);
Record tombstone(const std::string& transactional_id);

/// Returns kInvalidArgument, with the reason, for an unknown version or a malformed record.
base::Result<TransactionRecord> parse(base::View key, std::optional<base::View> value);

}  // namespace transactions
