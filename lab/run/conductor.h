#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/function.h"
#include "cli/terminal/signals.h"
#include "lab/cluster/watch.h"
#include "lab/faults/target.h"
#include "lab/run/recorder.h"
#include "lab/scenario/scenario.h"

namespace cli::trial {

/// Executes a scenario line by line, and verifies that each fault takes effect.
class Conductor {
  public:
    Conductor(const lab::Scenario&, Target&, const std::vector<Watch::Broker>&, const Watch&,
              const load::Shared& load, Recorder&, Screen&, Signals&);

    /// Executes all lines, and repeats them until `min_seconds` have passed. With `ends_on_time` it
    /// stops at that time even in mid-scenario, as soon as no fault is active. After each pass it
    /// heals all faults that it can, and in the end it prints any that remain. Errors:
    ///   kFailedPrecondition  the run is inconclusive: a fault could not be injected, or had no effect
    ///   kDeadlineExceeded    a wait timed out
    ///   kInternal            a broker crashed, or did not come back
    ///   kCancelled           interrupted by a signal; faults are still healed
    base::Status run(double least_seconds, bool ends_on_time);
    /// Checks that the target supports every action of the scenario; see Target::check_supported().
    static base::Status can_all(const lab::Scenario&, const Target&);
    /// Checks that the brokers, zones and partitions that the scenario names exist. Returns
    /// kFailedPrecondition otherwise, with a list of those that do.
    static base::Status finds_all(const lab::Scenario&, const std::vector<Watch::Broker>&,
                                  KafkaClient&);
    const std::vector<lab::Step>& steps() const { return steps_; }
    /// The first line that failed, or empty.
    const std::string& failed() const { return failed_; }
    /// See LeaderlessTimer::finding().
    const std::string& leaderless() const { return leaderless_.finding(); }

  private:
    /// How long a fault, or its end, may take to become observable.
    static constexpr double effect_patience_seconds = 60;

    /// A fault that has not been healed yet.
    struct Open {
        Act act;
        size_t step = 0;               // index in steps()
        std::vector<Told> before;      // the partitions before the fault
        int64_t since_ns = 0;          // when `before` was sampled
        bool done = false;             // the injection succeeded in full
        std::optional<double> back{};  // see restarted_at()
        bool proven = false;           // its effect was observed, and may have passed since
        std::vector<int32_t> over{};   // brokers that it no longer affects
    };

    base::Status run_all(double least_seconds, bool ends_on_time);
    base::Status run_once(double most_seconds);
    base::Status recover(base::Status so_far);
    base::Status carry_out(const lab::Instruction&);
    base::Status wait(double seconds);
    base::Status wait_until(base::Function<bool()> reached, double seconds,
                            const std::string& what);

    base::Status fault(const lab::Instruction&);
    base::Status restart(const std::vector<int32_t>& brokers);
    base::Status pause(const Act&);
    base::Status reassign(const std::vector<int32_t>& brokers);
    void tell_what_is_left();
    base::Status wait_in_sync(double seconds);
    base::Status wait_for_leaders(double seconds);
    base::Status wait_for_progress(double seconds);

    // In healing.cc.
    bool has_effect(const Open&) const;
    bool shows(const Open&) const;
    base::Status see_effects(double seconds = effect_patience_seconds);
    /// The brokers that no active fault affects.
    std::vector<int32_t> sound_brokers() const;
    bool are_down(const std::vector<int32_t>& brokers) const;
    /// Marks the active faults that `remedy` undoes as over for these brokers. Lost data stays
    /// lost.
    void mark_over(Deed remedy, const std::vector<int32_t>& brokers);
    /// Records that the fault's brokers serve again after a start at `began`, which counts toward
    /// the recovery time.
    void record_start(lab::Step& fault, double began);
    base::Status start(const lab::Who&);
    std::optional<double> returned(const Open&);
    /// Undoes the active faults; heal() first waits for their effects. A fault that can't be undone
    /// stays active until the next attempt.
    base::Status undo();
    base::Status heal();

    // In target_selection.cc.
    base::Result<std::vector<int32_t>> find(const lab::Who&);
    base::Result<int32_t> leader(const std::string& partition) const;
    base::Result<int32_t> controller() const;
    base::Result<KafkaClient> connect() const;
    std::vector<int32_t> all() const;
    /// "broker 2, which led 3 partitions"
    std::string described(const std::vector<int32_t>& brokers) const;

    const lab::Scenario& scenario_;
    Target& target_;
    const std::vector<Watch::Broker> brokers_;
    const Watch& watch_;
    const load::Shared& load_;
    Recorder& recorder_;
    Screen& screen_;
    Signals& signals_;
    std::vector<lab::Step> steps_;
    std::string failed_;
    std::vector<Open> open_;
    std::vector<int32_t> last_;         // the brokers that the last fault hit
    std::optional<size_t> last_start_;  // index in steps(); unset by a heal
    LeaderlessTimer leaderless_;
};

}  // namespace cli::trial
