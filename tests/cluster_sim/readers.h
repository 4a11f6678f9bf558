#pragma once
#include <vector>

#include "tests/cluster_sim/producer.h"

namespace cluster_sim {

/// Requests the end offset from leaders that were deposed and don't know it yet, as a client with
/// old metadata does.
class Watcher {
  public:
    /// An end offset below a record that was acknowledged before the request.
    struct StaleEnd {
        int broker = 0;
        InstantMs at = 0;
        bool had_session = false;
    };

    Watcher(World& world, Machines& machines) : world_(world), machines_(machines) {}

    void tick(const Producer&);
    const std::vector<StaleEnd>& stale_ends() const { return stale_ends_; }

  private:
    void request_end(int broker, const Producer&);

    World& world_;
    Machines& machines_;
    std::vector<StaleEnd> stale_ends_;
};

/// The sequence numbers in a replica's log, from its start on.
std::vector<int32_t> local_sequences(const replication::Partition&);

/// Appends the sequence numbers that a consumer gets from the leader without waiting, from offset
/// `sequences.size()` on. Starts the download of what is only in the bucket.
void consume(const replication::Partition& leader, std::vector<int32_t>& sequences);

}  // namespace cluster_sim
