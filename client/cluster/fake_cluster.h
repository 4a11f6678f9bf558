#pragma once
// A cluster in this process, for tests of the client.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "kafka/errors.h"

namespace client {

/// Brokers that keep records in memory, check sequences and epochs as real ones do, and fail as
/// they are told. Each takes any request. From any thread.
class FakeCluster {
  public:
    explicit FakeCluster(int brokers = 1);
    ~FakeCluster();

    /// Of all brokers, as a Cluster takes them.
    std::string addresses() const;
    std::string address(int broker) const;

    /// Topics that producers ask for are made with one partition.
    void create(const std::string& topic, int partitions = 1);
    void remove(const std::string& topic);
    void grow(const std::string& topic, int partitions);
    /// Brokers know of only so many, as one does that lags behind.
    void lag(const std::string& topic, int partitions);
    /// -1: nobody leads it.
    void lead(const std::string& topic, int partition, int broker);

    /// What a reader of committed records finds, from the oldest on.
    std::vector<std::string> values(const std::string& topic, int partition = 0) const;
    /// Where a group is; -1: nowhere.
    int64_t committed(const std::string& group, const std::string& topic, int partition = 0) const;
    /// It is nowhere any more, as after offsets.retention.minutes.
    void expire(const std::string& group);
    /// The max_bytes of the last FetchStream.
    int32_t asked_bytes() const;
    /// How often a topic was asked for that is missing, or a partition that its topic lacks.
    int missed() const;
    /// The most requests that have come in one bundle.
    int largest_bundle() const;

    /// So many of the next batches are appended, but their connection breaks before the answer.
    void lose_answers(int count);
    /// So many of the next batches or commits are refused.
    void refuse(kafka::ErrorCode, int count = 1);
    /// Batches are neither appended nor answered: all, or those for partitions without a leader.
    enum class Held : uint8_t { none, all, without_leader };
    void hold(Held);
    /// The next EndTransaction is carried out, but its answer is an error that passes.
    void lose_end();
    /// The next OffsetCommit reaches a broker that hangs: its connection breaks after a while, and
    /// it is carried out by carry_out_commit().
    void delay_commit();
    void carry_out_commit();
    /// The group gives its partitions to others, and then back.
    void rebalance(const std::string& group);
    /// How often members have said that they leave.
    int left() const;
    /// From now on brokers are of a release that can't be told so, and takes no bundles.
    void age();
    /// Breaks the connections of consumers.
    void cut();
    /// The broker keeps its connections but serves no request, and the others omit it and lead its
    /// partitions. One that is cut off still answers Metadata, with itself as every leader.
    enum class Isolation : uint8_t { cut_off, frozen };
    void isolate(int broker, Isolation);
    /// How many requests an isolated broker has held until their deadline.
    int timed_out() const;
    /// How often members have joined a group.
    int joins() const;
    /// As max.message.bytes, for all topics.
    void limit_batches(size_t max_bytes);
    /// How many batches were above that limit.
    int too_large() const;

  private:
    struct State;
    const std::unique_ptr<State> state_;
};

}  // namespace client
