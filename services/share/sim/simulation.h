#pragma once
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/share/sim/leader.h"

namespace share::sim {

/// Simulates one share partition with its coordinator: consumers that accept, release, reject,
/// renew, stall and die; a network that drops, repeats and delays messages; failing writes; leaders
/// and coordinators that are replaced; a moving log start offset; resets of the offsets, and
/// changes of the settings. Ghost checks the invariants. Once the faults stop, every record must be
/// finished. simulate_turns() follows, for sessions with many partitions.
class Simulation {
  public:
    struct Totals {
        uint64_t events = 0, deliveries = 0, redeliveries = 0, failovers = 0;
    };

    Simulation(uint64_t seed, bool trace);
    /// Returns the first violation, or nullopt.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    // consumers.cc
    void poll(size_t consumer);
    void process(size_t consumer, const std::string& member, Leader&,
                 const std::vector<AcquiredRecords>&);
    std::vector<Acknowledgement> decide(const std::vector<AcquiredRecords>&);
    void restart(size_t consumer, Leader&);

    // simulation.cc
    void configure();
    void produce();
    void chaos();
    void elect();
    void reset_offsets();
    void initialize(int32_t state_epoch, base::Offset);
    bool is_finished() const;
    void run_until(base::InstantMs);

    World world_;
    Network network_{world_};
    Topic topic_;
    config::ShareGroupSettings settings_;
    Ghost ghost_{world_, topic_};
    StateStore store_{world_, network_, ghost_};
    const Cluster cluster_;
    std::deque<Leader> leaders_;        // by epoch
    std::vector<std::string> members_;  // by consumer
    std::set<base::Offset> poisonous_;  // records that kill their consumer
    int32_t state_epoch_ = 0;
    uint64_t last_member_ = 0;
    Totals totals_;
};

}  // namespace share::sim
