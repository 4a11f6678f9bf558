#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/peers/transaction_calls.h"
#include "broker/requests/leader_watch.h"
#include "broker/shard/local.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "services/transactions/effects.h"

namespace groups {
class Coordinators;
}
namespace replication {
class Partitions;
}

namespace broker {

class TransactionGate;

/// Writes markers into the partitions that this broker leads.
class MarkerWriter {
  public:
    using Done = base::Function<void(kafka::ErrorCode)>;

    virtual ~MarkerWriter() = default;
    /// How long the in-sync replicas may take. After that the coordinator sends the marker again.
    static constexpr std::chrono::milliseconds write_timeout{30'000};
    /// May be called from any shard. `done` runs once on `from`, now or later, with none when all
    /// in-sync replicas have the marker. `topic` is the name of the marker's topic.
    virtual void write(io::Shard& from, const std::string& topic, const rpc::MarkerToWrite&,
                       Done done) = 0;
};

/// Returns a writer for all partitions. Markers for __consumer_offsets go through the group
/// coordinator, whose pending offsets wait for the end of the transaction.
std::unique_ptr<MarkerWriter> marker_writer(replication::Partitions&, groups::Coordinators&,
                                            TransactionGate&);

/// Sends the markers of ended transactions to the leaders of their partitions, according to the
/// newest metadata. Markers that are ready together share one message per broker, but each
/// partition's result is reported as soon as it arrives.
class MarkerSender {
  public:
    using ResultCallback = base::Function<void(const transactions::Partition&, kafka::ErrorCode)>;

    /// `locals` is indexed by shard. All arguments must outlive this object.
    MarkerSender(base::BrokerId self, const std::vector<std::unique_ptr<Local>>& locals,
                 MarkerWriter&, rpc::TransactionCalls&, LeaderWatch&);
    ~MarkerSender();

    /// Implements transactions::Environment::write_markers. Must be called on `from`.
    void send(io::Shard& from, transactions::Markers, ResultCallback on_result);
    /// The number of send() calls so far. Thread-safe.
    uint64_t sent() const { return sent_.load(std::memory_order_acquire); }

  private:
    /// The markers of one transaction, whose coordinator waits for the results.
    struct MarkerSet;
    using MarkerSetPtr = std::shared_ptr<MarkerSet>;
    struct Message;

    void route(Local&, const MarkerSetPtr&, const transactions::Partition&, TopicWaits::Since);
    void enqueue(Local&, base::BrokerId leader, const MarkerSetPtr&, const transactions::Partition&,
                 const rpc::MarkerToWrite&);
    void flush(Local&, base::BrokerId leader);

    const base::BrokerId self_;
    const std::vector<std::unique_ptr<Local>>& locals_;
    MarkerWriter& writer_;
    rpc::TransactionCalls& calls_;
    LeaderWatch& watch_;
    std::atomic<uint64_t> sent_ = 0;
    /// By shard: the message for each broker that is sent after this iteration of the event loop.
    std::vector<std::map<base::BrokerId, std::shared_ptr<Message>>> messages_;
};

}  // namespace broker
