#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/sim/world.h"
#include "controller/balancer/planner.h"
#include "controller/balancer/testing.h"

namespace balancer::sim {

/// Runs the planner and the controller's decisions against simulated brokers, disks and copies. The
/// seed chooses the cluster and a scenario. The checks use the simulation's own knowledge, not the
/// planner's model.
class Simulation {
  public:
    struct Totals {
        uint64_t plans = 0;
        uint64_t moves = 0;
        uint64_t elections = 0;
        uint64_t swaps = 0;
        uint64_t cancellations = 0;
        uint64_t stalls = 0;  // that remained at the end
    };

    Simulation(uint64_t seed, bool trace) : world_(seed, trace) {}

    /// The first violation, if there is one.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    static constexpr base::InstantMs tick_ms = 10'000;
    static constexpr base::InstantMs settle_ms = 20'000;
    static constexpr base::InstantMs failure_timeout_ms = 120'000;
    static constexpr int64_t mebibyte = 1 << 20;

    using Replica = std::pair<base::TopicPartition, base::BrokerId>;
    struct Node {
        std::string rack;
        int64_t disk_bytes = 0;
        int64_t other_bytes = 0;
        bool up = true;
        /// A return that ends before the next plan does not interrupt an outage.
        base::InstantMs down_since = 0;
        bool up_at_last_plan = false;
        bool muted = false;  // its reports get lost
    };
    struct Load {
        int64_t bytes = 0;
        int64_t bytes_in = 0;
    };

    // simulation.cc
    void set_up();
    void tick(base::InstantMs elapsed_ms = tick_ms);
    void replicate();
    bool catches_up(const base::TopicPartition&, const metadata::Partition&, base::BrokerId);
    void report_loads();
    kafka::ReportLoadRequest report_of(base::BrokerId) const;
    void balance();
    void come_to_rest();
    void fail(const std::string& why);

    // faults.cc
    void run_scenario();
    void scale_up();
    void rolling_restart();
    void cut_off_rack();
    void random_faults();
    void random_fault();
    void add_broker();
    void create_topic();
    void start(base::BrokerId);
    void stop(base::BrokerId);
    void toggle(base::BrokerId, const char* option, const char* value);
    void reassign_as_operator();
    void lose_log();
    void fill_disk(base::BrokerId);
    void elect_new_controller();
    base::BrokerId any_broker();
    std::optional<base::TopicPartition> any_partition();

    // checks.cc
    void check_change(const metadata::Image& before, const base::TopicPartition&);
    void check_reason(const metadata::Image& before, const base::TopicPartition&, const Move&);
    void check_calm(const metadata::Image& before, const base::TopicPartition&, const Move&);
    void check_target(const metadata::Image& before, const base::TopicPartition&, const Move&);
    void check_repaired();
    void check_even();
    void check_racks();
    void check_disks();
    void check_traffic();
    bool is_plain() const;
    bool is_mass_outage() const;
    double usage(base::BrokerId, int64_t more_bytes = 0) const;
    size_t racks_of(const std::vector<base::BrokerId>&) const;
    std::string name_of(const base::TopicPartition&) const;

    const metadata::Image& image() const { return *cluster_.image(); }
    /// Calls `visit(id, partition)`.
    template <class Visit>
    void each_partition(Visit visit) const {
        const auto snapshot = cluster_.image();
        for (const auto& [name, topic] : snapshot->topics())
            for (const auto& p : topic->partitions)
                visit(base::TopicPartition{topic->id, p->index}, *p);
    }

    base::sim::World world_;
    TestCluster cluster_{0};
    std::unique_ptr<Planner> planner_;
    base::InstantMs now_ = 0;
    std::map<base::BrokerId, Node> nodes_;
    std::map<base::TopicPartition, Load> partition_loads_;
    std::map<Replica, int64_t> copied_;  // by the replicas that reassignments add
    Loads reports_;
    kafka::BalanceStatus status_;

    // Chosen by the seed.
    int64_t racks_ = 0;
    int64_t max_moves_ = 1;
    int16_t replication_factor_ = 0;  // 0: each topic has its own
    int64_t partition_bytes_ = 0;     // typical
    int64_t partition_inflow_ = 0;

    bool faulty_ = false;    // reports may be late, and faults may come between plan and action
    bool informed_ = false;  // all reports are current
    bool active_ = false;    // something has changed in this tick
    base::InstantMs brokers_changed_at_ = 0;
    std::map<Replica, int> gains_;  // how often a broker has got the replica since the last fault
    int topics_ = 0;
    Totals totals_;
    std::optional<std::string> failure_;
};

}  // namespace balancer::sim
