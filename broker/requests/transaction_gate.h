#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "common/kafka/records/markers.h"
#include "services/transactions/records.h"

namespace broker {

/// Asks whether a partition may accept records of a transaction.
struct VerificationRequest {
    base::TopicPartition partition;
    std::string topic;  // the topic's name
    std::string transactional_id;
    transactions::Producer producer;
    /// 2: the coordinator adds the partition (Produce from version 12 on, TxnOffsetCommit from 5
    /// on). 0: it only verifies that the client has added it.
    int16_t client_version = 0;
    /// Whether the client knows transaction_abortable (Produce from version 11 on, TxnOffsetCommit
    /// from 4 on).
    bool knows_abortable = false;
    std::chrono::milliseconds timeout{0};  // of the request
};

/// The sequence number of the markers that a broker sends, within one coordinator epoch.
struct MarkerNumber {
    base::LeaderEpoch coordinator_epoch = -1;
    uint64_t number = 0;

    auto operator<=>(const MarkerNumber&) const = default;
};

/// Keeps transactional records out of a partition that this broker leads until the transaction's
/// coordinator knows of the partition. Otherwise the records would never get a marker, and would
/// block all read_committed consumers (KIP-890).
///
/// One gate serves all shards. Calls and callbacks for a partition run on its home shard.
class TransactionGate {
  public:
    using Callback = base::Function<void(kafka::ErrorCode)>;
    struct CoordinatorResult {
        kafka::ErrorCode error = kafka::ErrorCode::none;
        /// Markers up to this number end earlier transactions of the producer.
        MarkerNumber last_earlier_marker;
    };
    /// The gate's interface to the rest of the broker.
    struct Outside {
        virtual ~Outside() = default;
        /// Whether the transaction already has records in the partition, which lives on this shard.
        virtual bool is_transaction_open(const base::TopicPartition&,
                                         const transactions::Producer&) const = 0;
        /// The value of transaction.partition.verification.enable, which may change at run time. If
        /// it is off, the coordinator is called only to add partitions.
        virtual bool is_verification_enabled(const base::TopicPartition&) const = 0;
        /// Calls the transaction's coordinator once, on any broker. Reports network_exception if
        /// there is no response.
        virtual void call_coordinator(io::Shard& from, const VerificationRequest&,
                                      std::chrono::milliseconds timeout,
                                      base::Function<void(CoordinatorResult)> done) = 0;
    };

    TransactionGate(io::Shards&, Outside&);
    ~TransactionGate();
    /// Pending verifications per shard. Further producers get a retriable error.
    static constexpr size_t max_pending = 10'000;

    /// Runs `done` with none once the batch may be appended, which must happen inside that
    /// callback, or with the error for the client. It runs immediately if the transaction is open
    /// in the partition. Later batches of the same producer and partition wait in order behind the
    /// first, and are rejected if it is.
    void verify(VerificationRequest, Callback done);

    /// Called when a marker is written to the partition. Rejects batches of the ended transaction
    /// that are still being verified.
    void on_marker(const base::TopicPartition&, const kafka::TransactionMarker&,
                   int16_t transaction_version);
    /// Whether a marker was sent before the producer's current transaction reached the partition.
    /// Older clients use one epoch for many transactions, so only the number identifies a marker of
    /// an earlier one.
    bool is_late(const base::TopicPartition&, base::ProducerId, const MarkerNumber&) const;

    /// Rejects all waiting and future batches with not_leader_or_follower. Thread-safe; takes
    /// effect on each shard before anything that the caller posts there later.
    void stop();

  private:
    using Key = std::pair<base::TopicPartition, base::ProducerId>;
    /// A request to a coordinator, and the batches that wait for its result.
    struct Verification;
    using VerificationPtr = std::shared_ptr<Verification>;
    /// Identifies the markers of a producer's earlier transactions.
    struct MarkerFence {
        int16_t producer_epoch = -1;
        MarkerNumber last;
    };
    /// Used only on its shard's thread.
    struct ShardState {
        absl::flat_hash_map<Key, VerificationPtr> pending;
        /// For the open transactions of older clients. Entries of ended ones are pruned
        /// periodically.
        absl::flat_hash_map<Key, MarkerFence> fences;
        size_t prune_threshold = 1000;  // the size at which `fences` is pruned
        bool stopped = false;
    };

    static Key key(const VerificationRequest&);
    size_t shard_of(const base::TopicPartition&) const;
    void send_attempt(const VerificationPtr&);
    void on_result(const VerificationPtr&, const CoordinatorResult&);
    void remove(const VerificationPtr&);
    void reject(const VerificationPtr&, kafka::ErrorCode);
    void add_fence(ShardState&, const VerificationRequest&, const MarkerNumber&);

    io::Shards& shards_;
    Outside& outside_;
    std::vector<ShardState> shard_states_;  // by shard
};

/// Maps a coordinator's error to the error for the producer. Older clients would not retry the
/// coordinator's transient errors, so these become not_enough_replicas, on which they resend the
/// batch without refreshing the leader.
kafka::ErrorCode error_for_client(kafka::ErrorCode error, bool knows_abortable);

}  // namespace broker
