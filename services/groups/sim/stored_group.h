#pragma once
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/groups/groups.h"
#include "services/groups/records.h"

namespace groups::sim {

/// One group id as the durable log has it, kept apart from the code under test: a consumer group, a
/// classic group, a share group, a streams group or none. Every check returns what is broken, or
/// nothing.
class StoredGroup {
  public:
    using Broken = std::optional<std::string>;

    explicit StoredGroup(std::string id) : id_(std::move(id)) {}

    Broken durable(const AnyRecord&);
    /// The invariants of the log, which hold between writes.
    Broken end_write();

    /// Compares with a coordinator that has no write in flight.
    Broken differs_from(const Groups&) const;
    /// Whether the log ever gave the member this epoch, with these partitions if any are named.
    bool assigned(const std::string& member, int32_t epoch,
                  const std::optional<PartitionSet>&) const;
    /// Whether the coordinator computed the target, rather than the leader of a classic group.
    bool has_computed_target() const;

    const share::StatePartitions& state_partitions() const { return state_partitions_; }
    int32_t epoch() const;

  private:
    using Key = std::pair<size_t, std::string>;  // the record's type and name

    template <class T>
    const T* find(const std::string& name = "") const;
    template <class T>
    std::map<std::string, const T*> all() const;
    Broken durable(const consumer::ConsumerRecord&);
    Broken differs_from(const share::Group&) const;
    Broken durable(const streams::StreamsRecord&);
    Broken differs_from(const streams::Group&) const;
    /// Whether several members may have it.
    bool is_shared(const base::TopicPartition&) const;
    Broken check_processes() const;
    Broken check_change(const consumer::ConsumerRecord&) const;
    Broken check_members() const;
    Broken check_epochs();

    std::string id_;
    std::map<Key, consumer::ConsumerRecord> records_;
    std::optional<GroupMetadataValue> classic_;
    bool shared_ = false;  // the records are those of a share group
    share::StatePartitions state_partitions_;
    std::optional<kafka::StreamsTopology> topology_;  // set if they are those of a streams group
    std::map<std::string, std::vector<consumer::CurrentAssignment>> history_;
    std::map<std::string, int32_t> member_epochs_;  // after the last write, in either kind of group
    bool deleted_in_write_ = false;
};

}  // namespace groups::sim
