#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "common/base/time.h"
#include "common/metadata/image.h"
#include "controller/balancer/loads.h"

namespace balancer {

/// Positions in Model::brokers and Model::partitions.
using BrokerIndex = uint32_t;
using PartitionIndex = uint32_t;
inline constexpr BrokerIndex no_leader = UINT32_MAX;
/// Sorted, so the partitions of a topic are adjacent.
using PartitionList = std::vector<PartitionIndex>;

struct Disk {
    int64_t total_bytes = 0;
    int64_t other_bytes = 0;  // used by anything but this broker's replicas
};

struct Broker {
    base::BrokerId id;
    uint32_t rack = 0;  // numbered; brokers without a rack share one number
    bool registered = false;
    bool up = false;
    bool leaving = false;
    bool cordoned = false;
    bool drained = false;  // or approved to stop
    base::InstantMs down_ms = 0;
    bool suspect = false;  // a new log on it has lately failed
    bool lagging = false;  // up, but out of most of its ISRs for balancer.settle.ms
    bool dead = false;     // down for so long that its replicas are to be replaced

    PartitionList replicas;
    PartitionList led;  // those that list it first
    int64_t bytes = 0;
    int64_t outgoing_bytes = 0;  // of replicas that move away, which are freed only at the end
    std::optional<Disk> disk;    // nullopt without a report

    /// Whether it takes new replicas and leaderships.
    bool is_target() const { return up && !cordoned && !drained && !suspect && !lagging; }
    /// The share of its disk in use once all moves are complete. Requires `disk`.
    double final_usage() const;
    /// The same before any outgoing replica is freed, with `more_bytes` added.
    double peak_usage(int64_t more_bytes) const;
};

struct Partition {
    const metadata::Partition* row = nullptr;
    uint32_t topic = 0;
    absl::InlinedVector<BrokerIndex, 4> replicas;
    int64_t bytes = 0;
    int64_t copied_bytes = 0;  // by the replica that a reassignment adds
    int64_t bytes_in = 0;      // per second
    int64_t bytes_out = 0;
    /// It may be moved to even out the load: it is healthy, and no operator has a claim on it.
    bool movable = false;
    /// It is being reassigned, has a move in the plan, or has just changed its leader.
    bool busy = false;
    // Copied from `row`, so that passes over all partitions miss the cache less often:
    bool reassigning = false;
    bool all_in_sync = false;
    bool kept = false;  // in place, unless balancer.mode is `all`
    BrokerIndex leader = no_leader;

    bool has(BrokerIndex) const;
    /// Whether no broker reports traffic. Any counts: a queue's few bytes may be long jobs.
    bool is_idle() const { return bytes_in == 0 && bytes_out == 0; }
};

struct Topic {
    const metadata::Topic* row = nullptr;
    PartitionIndex first = 0, end = 0;
    bool internal = false;
};

/// The cluster as it will be once the reassignments in progress and the moves planned so far are
/// complete. It refers to the image, which must outlive it.
class Model {
  public:
    Model(const metadata::Image&, const Loads&);

    std::vector<Broker> brokers;  // the registered ones first, by id
    std::vector<Topic> topics;
    std::vector<Partition> partitions;
    uint32_t racks = 0;

    /// The broker must be registered or have a replica.
    BrokerIndex index_of(base::BrokerId id) const { return indexes_.at(id.value); }
    base::TopicPartition id_of(const Partition&) const;
    std::vector<BrokerIndex> targets() const;
    /// The part of `list` that belongs to a topic.
    std::span<const PartitionIndex> of_topic(const PartitionList& list, uint32_t topic) const;
    /// How many more partitions of the topic `from` has than `to`, in the lists that `list`
    /// selects.
    int64_t topic_surplus(PartitionList Broker::*list, uint32_t topic, BrokerIndex from,
                          BrokerIndex to) const;

    /// Whether a replica other than the one on `except` is in the rack.
    bool uses_rack(const Partition&, uint32_t rack, BrokerIndex except) const;
    /// Whether the partition is in as many racks as before when the replica has moved.
    bool keeps_racks(const Partition&, BrokerIndex from, BrokerIndex to) const;

    void move_replica(PartitionIndex, BrokerIndex from, BrokerIndex to);
    void set_preferred_leader(PartitionIndex, BrokerIndex);

  private:
    void add_brokers(const metadata::Image&);
    BrokerIndex find_or_add(base::BrokerId);
    void add_topic(const metadata::Topic&);
    void add_replicas();
    void add_loads(const Loads&);
    void sum_bytes();

    absl::flat_hash_map<int32_t, BrokerIndex> indexes_;
};

}  // namespace balancer
