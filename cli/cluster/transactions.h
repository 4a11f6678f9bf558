#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/status.h"
#include "base/time.h"
#include "cli/client/kafka_client.h"
#include "cli/cluster/partition_leaders.h"
#include "kafka/messages/describe_transactions.h"
#include "kafka/messages/list_transactions.h"

namespace cli {

/// As its coordinator lists it.
struct ListedTransaction {
    std::string id;
    std::string state;
    int64_t producer_id = -1;
    int32_t coordinator = -1;
};
/// By id. Asks every broker; a filter that one of them does not know fails.
base::Result<std::vector<ListedTransaction>> list_transactions(
    KafkaClient&, const kafka::ListTransactionsRequest& filters);

using DescribedTransaction = kafka::DescribeTransactionsResponse::TransactionState;
/// With markers on their way to its partitions.
bool is_prepared(const DescribedTransaction&);
/// Ongoing, or prepared. Others tell of their last transaction.
bool is_open(const DescribedTransaction&);
/// kNotFound: there is no such transactional id.
base::Result<DescribedTransaction> describe_transaction(KafkaClient&, const std::string& id);

std::set<TopicPartition> partitions_of(const DescribedTransaction&);

/// What a partition's leader knows of a transaction that is open there.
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
    std::vector<OpenTransaction> found;  // by partition and start
    PartitionErrors untold;
};
/// Asks the leaders. Where one is gone, it waits a moment for the next.
base::Result<OpenTransactions> open_transactions(KafkaClient&, const std::set<TopicPartition>&);

/// A transaction in one of its partitions.
struct InPartition {
    TopicPartition partition;
    std::optional<OpenTransaction> open;  // nothing: it has no record there yet, or its marker
    std::string untold;                   // why that is not known; empty: it is
};
/// In all that its coordinator names.
std::vector<InPartition> in_partitions(const DescribedTransaction&, const OpenTransactions&);
/// Where a prepared transaction waits for its marker: "orders-0 (no leader), orders-1".
std::string unmarked_text(const std::vector<InPartition>&);

/// Of those that are open in partitions, the ones that no coordinator has under way: nobody will
/// end them, and consumers with isolation.level=read_committed wait for ever.
std::vector<OpenTransaction> hanging(const std::vector<OpenTransaction>& open,
                                     const std::vector<DescribedTransaction>& coordinated);
/// Without those that have had a record in the last `ms`: they may have ended or moved on while the
/// brokers were asked. A record with a time to come tells nothing.
std::vector<OpenTransaction> idle_for(int64_t ms, base::TimestampMs now,
                                      std::vector<OpenTransaction>);

struct Hanging {
    std::vector<OpenTransaction> found;
    /// Open as well, but known perhaps to a coordinator that could not be asked.
    std::vector<OpenTransaction> in_doubt;
    PartitionErrors untold;  // where there may be more
};
/// Looks for them in these partitions.
base::Result<Hanging> find_hanging(KafkaClient&, const std::set<TopicPartition>&);

}  // namespace cli
