#pragma once
// An in-process cluster for the client's tests.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/kafka/errors.h"

namespace client {

/// Brokers that keep records in memory, check sequences and epochs like real ones, and fail on
/// command. Every broker serves every request. Thread-safe.
class FakeCluster {
  public:
    explicit FakeCluster(int brokers = 1);
    ~FakeCluster();

    /// The bootstrap list of all brokers.
    std::string addresses() const;
    std::string address(int broker) const;

    /// Topics that a producer requests are created automatically, with one partition.
    void create(const std::string& topic, int partitions = 1);
    void remove(const std::string& topic);
    void grow(const std::string& topic, int partitions);
    /// Brokers report only this many partitions, as if their metadata were stale.
    void set_known_partitions(const std::string& topic, int partitions);
    /// Broker -1: no leader.
    void set_leader(const std::string& topic, int partition, int broker);

    /// The values that a read_committed consumer sees, oldest first.
    std::vector<std::string> values(const std::string& topic, int partition = 0) const;
    /// A group's committed offset; -1: none.
    int64_t committed(const std::string& group, const std::string& topic, int partition = 0) const;
    /// Deletes a group's offsets, as after offsets.retention.minutes.
    void expire(const std::string& group);
    /// The max_bytes of the last FetchStream.
    int32_t fetch_max_bytes() const;
    /// The number of requests for a topic or partition that does not exist.
    int unknown_lookups() const;
    /// The largest number of requests in one bundle so far.
    int largest_bundle() const;

    /// Appends the next `count` batches, but breaks the connection before each response.
    void drop_responses(int count);
    /// Rejects the next `count` batches or commits.
    void reject(kafka::ErrorCode, int count = 1);
    /// Which batches are held: neither appended nor acknowledged.
    enum class Held : uint8_t { none, all, without_leader };
    void hold(Held);
    /// Applies the next EndTransaction, but responds with a retriable error.
    void drop_end_txn_response();
    /// The next OffsetCommit reaches a hung broker: its connection breaks after a while, and the
    /// commit takes effect in apply_delayed_commit().
    void delay_commit();
    void apply_delayed_commit();
    /// The group assigns its partitions to other members, and then back.
    void rebalance(const std::string& group);
    /// From now on groups are incremental, and their member gets these partitions of its first
    /// topic. Only rebalance() starts a new generation.
    void assign(std::vector<int> partitions);
    /// The partitions that the last JoinGroup request reported as owned.
    std::vector<int> owned() const;
    /// Adds a record to the only queue, which all share groups read as partition 0 of "jobs".
    void enqueue(const std::string& value);
    /// The number of LeaveGroup requests.
    int leaves() const;
    /// From now on the brokers act like a release without LeaveGroup, ShareConsume and bundles.
    void downgrade();
    /// Breaks the connections of consumers.
    void disconnect_consumers();
    /// The broker keeps its connections but serves no request; the others omit it and lead its
    /// partitions. A cut-off broker still serves Metadata, with itself as every leader.
    enum class Isolation : uint8_t { cut_off, frozen };
    void isolate(int broker, Isolation);
    /// How many requests an isolated broker has held until their deadline.
    int timed_out() const;
    /// The number of JoinGroup calls.
    int joins() const;
    /// Sets max.message.bytes for all topics.
    void limit_batches(size_t max_bytes);
    /// How many batches exceeded that limit.
    int too_large() const;

  private:
    struct State;
    const std::unique_ptr<State> state_;
};

}  // namespace client
