#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "services/share/partition/share_partition.h"
#include "services/share/sim/ghost.h"
#include "services/share/sim/state_store.h"

namespace share::sim {

/// The parts of the simulation that leaders and consumers use.
struct Cluster {
    World& world;
    Network& network;
    const Topic& topic;
    const config::ShareGroupSettings& settings;
    const bool resets_to_latest;
    StateStore& store;
    Ghost& ghost;
};

/// A broker that leads the topic partition in one epoch, or believes so: the shell of a
/// SharePartition. Requests are ignored while it has none.
class Leader {
  public:
    Leader(const Cluster& cluster, base::LeaderEpoch epoch) : cluster_(cluster), epoch_(epoch) {}

    /// Discards the share partition, and reads its state again.
    void load();
    void stop();

    std::vector<AcquiredRecords> fetch(const AcquireOptions&);
    void acknowledge(const std::string& member, const std::vector<Acknowledgement>&);
    void end_session(const std::string& member);
    /// Applies the cluster's settings and log start offset.
    void refresh();

    /// Whether it has a share partition of that state epoch.
    bool serves(int32_t state_epoch) const {
        return loaded_ && loaded_->tenure.state_epoch == state_epoch;
    }
    bool idle() const { return loaded_ && loaded_->partition.idle(); }

  private:
    struct Loaded {
        SharePartition partition;
        Ghost::Tenure tenure;
        size_t writes_in_flight = 0;
        std::optional<base::InstantMs> timer_at;
    };

    /// Wraps a callback so that it is ignored once the share partition has been discarded.
    template <class Callback>
    auto while_loaded(Callback);
    void on_read(const state::Response&);
    /// Carries out the share partition's effects.
    void drain();
    void write(const StateWrite&);
    void write_dead_letters(const std::vector<DeadLetters>&);

    const Cluster& cluster_;
    const base::LeaderEpoch epoch_;
    uint64_t incarnation_ = 0;
    bool stopped_ = false;
    std::unique_ptr<Loaded> loaded_;
};

}  // namespace share::sim
