#pragma once
#include <chrono>
#include <memory>
#include <vector>

#include "broker/peers/transaction_calls.h"
#include "broker/requests/leader_watch.h"
#include "broker/requests/markers.h"
#include "broker/requests/transaction_gate.h"
#include "broker/shard/local.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/metadata/image.h"
#include "services/transactions/effects.h"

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

/// Builds the response to a partition's leader from the result of a coordinator on this broker.
/// `state_partition` is the coordinator's partition in the newest metadata, which may name a new
/// leader before the replica knows. Each broker numbers its own markers, so the new leader's could
/// have lower numbers than ours and be rejected as late. The response is then not_coordinator.
rpc::AddPartitionResult coordinator_response(kafka::ErrorCode,
                                             const metadata::Partition* state_partition,
                                             base::BrokerId self, uint64_t markers_sent);

/// Connects transaction coordinators and partition leaders, on this broker and on others: leaders
/// verify a transaction before they accept its records, and coordinators send them markers.
class TransactionLinks final : private TransactionGate::Outside {
  public:
    /// All arguments must outlive this object. `locals` is indexed by shard.
    TransactionLinks(const Settings&, io::Shards&,
                     const std::vector<std::unique_ptr<Local>>& locals, replication::Partitions&,
                     groups::Coordinators&, rpc::Forwarder&);
    ~TransactionLinks() override;
    /// Sets this broker's coordinators, which send markers through send(). Call before any request.
    void connect(transactions::Coordinators& coordinators) { coordinators_ = &coordinators; }
    /// Fails all waiting clients. Call before the shards stop, and not from a shard.
    void stop() {
        gate_.stop();
        watch_.stop();
    }

    TransactionGate& gate() { return gate_; }
    MarkerWriter& writer() { return *writer_; }
    /// Implements transactions::Environment::write_markers.
    void send(io::Shard& from, transactions::Markers markers,
              MarkerSender::ResultCallback on_result) {
        sender_.send(from, std::move(markers), std::move(on_result));
    }
    /// Handles a partition leader's request to a coordinator on this broker.
    void handle_partition_request(io::Shard& from, const rpc::AddPartitionRequest&,
                                  base::Function<void(const rpc::AddPartitionResult&)> done);
    /// Handles a marker from a coordinator on another broker.
    void handle_marker(io::Shard& from, const rpc::MarkerToWrite&, MarkerWriter::Done);

  private:
    bool is_transaction_open(const base::TopicPartition&,
                             const transactions::Producer&) const override;
    bool is_verification_enabled(const base::TopicPartition&) const override;
    void call_coordinator(io::Shard& from, const VerificationRequest&,
                          std::chrono::milliseconds timeout,
                          base::Function<void(TransactionGate::CoordinatorResult)> done) override;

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
