#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/function.h"
#include "base/ids.h"
#include "broker/peers/transaction_calls.h"
#include "broker/requests/leader_watch.h"
#include "broker/shard/local.h"
#include "io/shard.h"
#include "kafka/errors.h"
#include "transactions/effects.h"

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
    /// How long the in-sync replicas may take. Then the coordinator has it written once more.
    static constexpr std::chrono::milliseconds patience{30'000};
    /// From any shard, on which `done` runs, once, now or later: none when all in-sync replicas
    /// have the marker. `topic`: the name of its topic.
    virtual void write(io::Shard& from, const std::string& topic, const rpc::MarkerToWrite&,
                       Done done) = 0;
};

/// All partitions: those of __consumer_offsets by their groups, who have positions that wait for
/// the end of the transaction.
std::unique_ptr<MarkerWriter> marker_writer(replication::Partitions&, groups::Coordinators&,
                                            TransactionGate&);

/// Has the markers of ended transactions written by the leaders of their partitions, as the newest
/// metadata names them: one message for all that come together for one broker, but each partition's
/// answer is told when it comes.
class MarkerSender {
  public:
    using Marked = base::Function<void(const transactions::Partition&, kafka::ErrorCode)>;

    /// `locals`: by shard. All outlive it.
    MarkerSender(base::BrokerId self, const std::vector<std::unique_ptr<Local>>& locals,
                 MarkerWriter&, rpc::TransactionCalls&, LeaderWatch&);
    ~MarkerSender();

    /// As transactions::Environment::write_markers. On `from`.
    void send(io::Shard& from, transactions::Markers, Marked marked);
    /// How many were sent before. From any shard.
    uint64_t sent() const { return sent_.load(std::memory_order_acquire); }

  private:
    /// The markers of one transaction, whose coordinator waits for the answers.
    struct Sending;
    using SendingPtr = std::shared_ptr<Sending>;
    struct Message;

    void route(Local&, const SendingPtr&, const transactions::Partition&, TopicWaits::Since);
    void enqueue(Local&, base::BrokerId leader, const SendingPtr&, const transactions::Partition&,
                 const rpc::MarkerToWrite&);
    void flush(Local&, base::BrokerId leader);

    const base::BrokerId self_;
    const std::vector<std::unique_ptr<Local>>& locals_;
    MarkerWriter& writer_;
    rpc::TransactionCalls& calls_;
    LeaderWatch& watch_;
    std::atomic<uint64_t> sent_ = 0;
    /// By shard: what leaves for each broker once this turn of the event loop is over.
    std::vector<std::map<base::BrokerId, std::shared_ptr<Message>>> messages_;
};

}  // namespace broker
