#pragma once
#include <chrono>
#include <memory>
#include <vector>

#include "base/function.h"
#include "broker/peers/transaction_calls.h"
#include "broker/requests/leader_watch.h"
#include "broker/requests/markers.h"
#include "broker/requests/transaction_gate.h"
#include "broker/shard/local.h"
#include "io/shard.h"
#include "kafka/errors.h"
#include "metadata/image.h"
#include "transactions/effects.h"

namespace groups {
class Coordinators;
}
namespace replication {
class Partitions;
}
namespace transactions {
class Coordinators;
}

namespace broker {

struct Settings;
namespace rpc {
class Forwarder;
}

/// What a partition's leader is told of the answer of a coordinator on this broker. `coordinating`:
/// the coordinator's partition, as the newest metadata has it. That may say that another broker
/// leads before the replica knows. Markers are numbered by each broker, so those of the new leader
/// could have lower numbers than ours, and be refused as late: it is to be asked instead.
rpc::PartitionAnswer coordinator_answer(kafka::ErrorCode, const metadata::Partition* coordinating,
                                        base::BrokerId self, uint64_t markers_sent);

/// What lies between the coordinators of transactions and the leaders of their partitions, on this
/// broker and on others: the leaders ask before they let records in, and the coordinators have them
/// write markers.
class TransactionLinks final : private TransactionGate::Outside {
  public:
    /// All outlive it. `locals`: by shard.
    TransactionLinks(const Settings&, io::Shards&,
                     const std::vector<std::unique_ptr<Local>>& locals, replication::Partitions&,
                     groups::Coordinators&, rpc::Forwarder&);
    ~TransactionLinks() override;
    /// Those of this broker, before anything is asked. They have their markers sent by send().
    void connect(transactions::Coordinators& coordinators) { coordinators_ = &coordinators; }
    /// No client waits for an answer any more. Before the shards stop, and not from one.
    void stop() {
        gate_.stop();
        watch_.stop();
    }

    TransactionGate& gate() { return gate_; }
    MarkerWriter& writer() { return *writer_; }
    /// For transactions::Environment::write_markers.
    void send(io::Shard& from, transactions::Markers markers, MarkerSender::Marked marked) {
        sender_.send(from, std::move(markers), std::move(marked));
    }
    /// Answers what a partition's leader asks the coordinator that is on this broker.
    void answer(io::Shard& from, const rpc::PartitionQuestion&,
                base::Function<void(const rpc::PartitionAnswer&)> done);

  private:
    bool open(const base::TopicPartition&, const transactions::Producer&) const override;
    bool verifies(const base::TopicPartition&) const override;
    void ask(io::Shard& from, const TransactionQuestion&, std::chrono::milliseconds timeout,
             base::Function<void(TransactionGate::Answer)> done) override;

    const Settings& settings_;
    const std::vector<std::unique_ptr<Local>>& locals_;
    replication::Partitions& partitions_;
    transactions::Coordinators* coordinators_ = nullptr;
    const std::unique_ptr<rpc::TransactionCalls> calls_;
    LeaderWatch watch_;
    TransactionGate gate_;
    const std::unique_ptr<MarkerWriter> writer_;
    MarkerSender sender_;
};

}  // namespace broker
