#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "proto/broker.pb.h"

namespace client {

/// The groups of a FakeCluster. Each has one member at a time.
class FakeGroups {
  public:
    using Offsets = std::map<std::pair<std::string, std::string>, int64_t>;  // by group, partition
    using HasPartition = std::function<bool(const std::string& topic, int partition)>;

    /// Starts a new generation and returns its number.
    int rebalance(const std::string& group) { return ++generations_[group]; }
    int generation(const std::string& group) { return generations_[group]; }
    void leave(const moldau::broker::v1::LeaveGroupRequest&);
    int leaves() const { return leaves_; }

    /// Writes to `store`: offsets(), or the pending offsets of a transaction.
    void commit(const moldau::broker::v1::OffsetCommitRequest&, const HasPartition&, Offsets& store,
                moldau::broker::v1::OffsetCommitReply&);
    /// -1: no committed offset.
    int64_t offset(const std::string& group, const std::string& topic, int partition) const;
    Offsets& offsets() { return offsets_; }
    void expire(const std::string& group);

  private:
    std::map<std::string, int> generations_;
    Offsets offsets_;
    int leaves_ = 0;
};

}  // namespace client
