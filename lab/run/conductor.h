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

/// Carries out what a scenario says, line by line, and sees to it that each fault has its effect.
class Conductor {
  public:
    Conductor(const lab::Scenario&, Target&, const std::vector<Watch::Broker>&, const Watch&,
              const load::Shared& load, Recorder&, Screen&, Signals&);

    /// All lines, and again until so many seconds are over; with `ends_on_time` no more lines then,
    /// once no fault goes on. After the last line all faults are healed each time, as far as that
    /// can be; what is left to be done is told. What it fails with:
    ///   kFailedPrecondition  the run says nothing: a fault could not be done, or had no effect
    ///   kDeadlineExceeded    what was waited for did not come about
    ///   kInternal            a broker crashed, or did not come back
    ///   kCancelled           a signal came; faults are healed all the same
    base::Status run(double least_seconds, bool ends_on_time);
    /// Whether all that the scenario does is possible there, as Target::can() has it.
    static base::Status can_all(const lab::Scenario&, const Target&);
    /// Whether the brokers, zones and partitions are there that the scenario names.
    /// kFailedPrecondition: one is not, and which there are.
    static base::Status finds_all(const lab::Scenario&, const std::vector<Watch::Broker>&,
                                  KafkaClient&);
    const std::vector<lab::Step>& steps() const { return steps_; }
    /// The line that failed first; empty: none did.
    const std::string& failed() const { return failed_; }
    /// As LeaderlessTimer::finding() has it.
    const std::string& leaderless() const { return leaderless_.finding(); }

  private:
    /// Until then a fault, or its end, must show.
    static constexpr double effect_patience_seconds = 60;

    /// A fault that goes on.
    struct Open {
        Act act;
        size_t step = 0;               // in steps()
        std::vector<Told> before;      // the partitions
        int64_t since_ns = 0;          // what was told of them later is not in `before`
        bool done = false;             // as a whole
        std::optional<double> back{};  // as returned() has it
        bool proven = false;           // its effect was seen, and may be gone by now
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
    /// Those that no open fault affects.
    std::vector<int32_t> sound_brokers() const;
    bool are_down(const std::vector<int32_t>& brokers) const;
    /// For these brokers, the open faults are over that `remedy` takes back; lost data stays lost.
    void mark_over(Deed remedy, const std::vector<int32_t>& brokers);
    /// The fault's brokers serve again, after a start that `began` then: recovery includes it.
    void record_start(lab::Step& fault, double began);
    base::Status start(const lab::Who&);
    std::optional<double> returned(const Open&);
    /// Takes back what the faults did; heal() sees first that they had an effect. What fails stays
    /// open, for the next time.
    base::Status undo();
    base::Status heal();

    // In whom.cc.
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
    std::vector<int32_t> last_;         // whom the last fault was done to
    std::optional<size_t> last_start_;  // in steps(), if nothing was healed since
    LeaderlessTimer leaderless_;
};

}  // namespace cli::trial
