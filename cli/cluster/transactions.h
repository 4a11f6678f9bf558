#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/partition_leaders.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/base/time.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_transactions.h"

namespace cli {

/// A transaction as its coordinator lists it.
struct ListedTransaction {
    std::string id;
    std::string state;
    int64_t producer_id = -1;
    int32_t coordinator = -1;
};
/// Queries every broker and sorts by id. Fails if any broker rejects a filter.
base::Result<std::vector<ListedTransaction>> list_transactions(
    KafkaClient&, const kafka::ListTransactionsRequest& filters);

using DescribedTransaction = kafka::DescribeTransactionsResponse::TransactionState;
/// Whether its markers are being written to its partitions.
bool is_prepared(const DescribedTransaction&);
/// Whether it is ongoing or prepared. In other states the fields describe the last transaction.
bool is_open(const DescribedTransaction&);
/// kNotFound: there is no such transactional id.
base::Result<DescribedTransaction> describe_transaction(KafkaClient&, const std::string& id);

/// Aborts an ongoing transaction, as a new producer with the same transactional id would.
base::Status fence_producer(KafkaClient&, const DescribedTransaction& open);

std::set<TopicPartition> partitions_of(const DescribedTransaction&);

/// An open transaction as a partition's leader reports it.
struct OpenTransaction {
    TopicPartition partition;
    int64_t producer_id = -1;
    int32_t producer_epoch = -1;
    int32_t coordinator_epoch = -1;
    base::Offset start = -1;
    base::TimestampMs last_write = -1;

    bool operator==(const OpenTransaction&) const = default;
};

struct OpenTransactions {
    std::vector<OpenTransaction> found;  // sorted by partition and start offset
    PartitionErrors errors;
};
/// Queries the partitions' leaders, and waits briefly for a failover if one is unavailable.
base::Result<OpenTransactions> open_transactions(KafkaClient&, const std::set<TopicPartition>&);

/// A transaction's state in one of its partitions.
struct PartitionTxnState {
    TopicPartition partition;
    std::optional<OpenTransaction> open;  // empty before its first record or after its marker
    std::string error;                    // why the state is unknown; empty if it is known
};
/// The transaction's state in each partition that its coordinator lists.
std::vector<PartitionTxnState> partition_states(const DescribedTransaction&,
                                                const OpenTransactions&);
/// The partitions that still lack a prepared transaction's marker: "orders-0 (no leader),
/// orders-1".
std::string unmarked_text(const std::vector<PartitionTxnState>&);

/// Returns the transactions in `open` that no coordinator tracks. They will never end, so consumers
/// with isolation.level=read_committed wait forever.
std::vector<OpenTransaction> hanging(const std::vector<OpenTransaction>& open,
                                     const std::vector<DescribedTransaction>& coordinated);
/// Drops transactions that had a record in the last `ms`: they may have ended or advanced while the
/// brokers were queried. A timestamp in the future does not count as recent.
std::vector<OpenTransaction> idle_for(int64_t ms, base::TimestampMs now,
                                      std::vector<OpenTransaction>);

struct HangingTransactions {
    std::vector<OpenTransaction> found;
    /// Also open, but possibly tracked by a coordinator that could not be queried.
    std::vector<OpenTransaction> in_doubt;
    PartitionErrors errors;  // partitions that may have more
};
/// Searches these partitions for hanging transactions.
base::Result<HangingTransactions> find_hanging(KafkaClient&, const std::set<TopicPartition>&);

}  // namespace cli
