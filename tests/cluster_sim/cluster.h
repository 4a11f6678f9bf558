#pragma once
#include <optional>
#include <string>

#include "tests/cluster_sim/clock.h"
#include "tests/cluster_sim/readers.h"
#include "tests/cluster_sim/scenario.h"

namespace cluster_sim {

enum class Defences : uint8_t {
    on,
    off,  // as Kafka: no replica is slow, no disk stalls, and a session lasts nine seconds
};

/// The machines of a scenario, its faults, and a producer for each topic.
class Cluster {
  public:
    /// Returns once every topic has acknowledged records. Time counts from then.
    Cluster(Scenario, Defences, uint64_t seed, bool trace);
    ~Cluster();

    /// The faults that have begun name the machine that was the active controller then.
    const Scenario& scenario() const { return scenario_; }
    InstantMs now() const { return world_.now() - began_at_; }
    /// Converts a time of a producer.
    InstantMs since_start(InstantMs world_time) const { return world_time - began_at_; }
    void run_until(InstantMs);
    void stop_producing() { produces_ = false; }

    Machine& machine(int id) { return *machines_.at(static_cast<size_t>(id)); }
    std::optional<int> active_controller();
    const Producer& producer(size_t topic) const { return producers_.at(topic); }
    const Watcher& watcher() const { return watcher_; }
    /// Null while no broker has metadata.
    const metadata::Partition* row(size_t topic) {
        return newest_row(machines_, producer(topic).topic());
    }
    /// The time in which a topic acknowledged nothing, counting only what exceeds a second each
    /// time.
    InstantMs outage_ms(size_t topic) const;

  private:
    void found(Defences);
    void create_topics();
    void run_while(const std::function<bool()>&);
    void tick();
    void schedule(size_t fault);
    void apply_faults();
    void apply_to_links(const Fault&, int target);

    Scenario scenario_;
    World world_;
    const FakeClock clock_{world_};
    Network network_;
    Bucket bucket_{world_};
    Machines machines_;
    std::deque<Producer> producers_;
    Watcher watcher_{world_, machines_};
    bool produces_ = true;
    InstantMs began_at_ = 0;
};

}  // namespace cluster_sim
