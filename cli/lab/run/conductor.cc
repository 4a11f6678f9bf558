#include "cli/lab/run/conductor.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>

#include "cli/lab/cluster/reassignment.h"
#include "cli/lab/faults/fault_table.h"
#include "cli/lab/report/numbers.h"
#include "cli/terminal/output.h"
#include "common/base/check.h"

namespace lab {
namespace {

using Clock = std::chrono::steady_clock;

/// A program's outputs arrive in any order across partitions. The last ones must not be blamed on
/// the next fault.
constexpr double straggler_seconds = 0.5;

}  // namespace

Conductor::Conductor(const Scenario& scenario, Target& target,
                     const std::vector<Watch::Broker>& brokers, const Watch& watch,
                     const load::Shared& load, Recorder& recorder, LiveView& screen,
                     cli::Signals& signals, base::Function<base::Status()> replace_cluster,
                     Program* program)
    : scenario_(scenario),
      target_(target),
      brokers_(brokers),
      watch_(watch),
      load_(load),
      recorder_(recorder),
      screen_(screen),
      signals_(signals),
      replace_cluster_(std::move(replace_cluster)),
      program_(program) {}

base::Status Conductor::check_actions(const Scenario& scenario, const Target& target) {
    for (const Instruction& one : scenario.instructions)
        if (one.verb != Verb::load && one.verb < Verb::reassign) {
            const ActionRequest request{verb_info(one.verb).action, {}};
            RETURN_IF_ERROR(target.check_supported(request.action));
            if (const auto back = inverse_of(request))
                RETURN_IF_ERROR(target.check_supported(back->action));
        }
    return base::ok();
}

base::Status Conductor::run(double min_seconds, bool ends_on_time) {
    const double max_seconds = ends_on_time ? min_seconds : std::numeric_limits<double>::infinity();
    base::Status status;
    do status = recover(run_once(max_seconds));
    while (status.ok() && recorder_.now() < min_seconds);
    if (status.ok() && scenario_.bucket) status = wait_for_bucket();
    if (status.ok()) status = finish();
    // Undo the faults: clients finish quickly only if brokers are up, and an external cluster must
    // be left as it was. Ignore further signals, as a closed terminal sends several.
    if (absl::IsCancelled(status)) {
        signals_.ignore();
        target_.on_interrupt();
        undo().IgnoreError();
    }
    report_remaining_faults();
    return status;
}

/// A local cluster needs no cleanup, as it ends with the lab.
void Conductor::report_remaining_faults() {
    if (!target_.is_external()) return;
    for (const ActiveFault& active : active_)
        if (const auto back = inverse_of(active.request))
            screen_.note("still to be done: " + text_of(*back));
}

/// Heals even if the scenario ends with an active fault. Everything is read at the end, and a
/// repetition must not hit a cluster that can't spare a broker.
base::Status Conductor::recover(base::Status status) {
    if (absl::IsCancelled(status)) return status;
    if (!active_.empty() || !target_.ended().empty()) {
        const base::Status healed = execute({.verb = Verb::heal, .text = "heal"});
        if (status.ok() || absl::IsCancelled(healed)) status = healed;
        if (absl::IsCancelled(status)) return status;
    }
    const base::Status recovered = wait_in_sync(in_sync_timeout_seconds);
    if (!recovered.ok() && failed_.empty()) failed_ = "wait until in sync";
    return status.ok() || absl::IsCancelled(recovered) ? recovered : status;
}

base::Status Conductor::run_once(double max_seconds) {
    for (const Instruction& one : scenario_.instructions) {
        if (active_.empty() && recorder_.now() >= max_seconds) break;
        // After a signal any further fault would be pointless.
        if (signals_.wait({})) return absl::CancelledError("interrupted");
        RETURN_IF_ERROR(execute(one));
    }
    return base::ok();
}

base::Status Conductor::execute(const Instruction& line) {
    recorder_.set_activity(line.text);
    const size_t at = steps_.size();
    using Kind = Step::Kind;
    const bool heals = line.verb == Verb::heal || line.verb == Verb::start ||
                       line.verb == Verb::fail_over || line.verb == Verb::restore_cluster;
    const Kind kind = line.verb == Verb::load              ? Kind::load
                      : heals                              ? Kind::heal
                      : line.verb >= Verb::back_up_cluster ? Kind::wait
                                                           : Kind::fault;
    steps_.push_back({.kind = kind, .text = line.text, .from = recorder_.now()});
    base::Status status = dispatch(line);
    steps_[at].until = recorder_.now();
    // A crash is more informative than the errors that it causes.
    const base::Status crashed = target_.check_for_crashes();
    if (!crashed.ok() && !absl::IsCancelled(status)) status = crashed;
    if (!status.ok() && failed_.empty()) failed_ = line.text;
    return status;
}

base::Status Conductor::dispatch(const Instruction& line) {
    switch (line.verb) {
        case Verb::load:
            return wait(line.seconds);
        case Verb::heal:
            return heal();
        case Verb::fail_over:
            return replace_cluster("the standby took over, and the clients restarted there");
        case Verb::restore_cluster:
            return replace_cluster("all brokers were restored, and the clients restarted");
        case Verb::back_up_cluster:
            return back_up_cluster();
        case Verb::wait_tiered:
            return wait_until_tiered(line.seconds);
        case Verb::wait_in_sync:
            return wait_in_sync(line.seconds);
        case Verb::wait_leaders:
            return wait_for_leaders(line.seconds);
        case Verb::wait_effects:
            return wait_for_effects(line.seconds);
        case Verb::start:
            return start(line.selector);
        case Verb::wait_progress:
            return wait_for_progress(line.seconds);
        case Verb::wait_moving:
            return wait_for_moves(line.seconds);
        case Verb::wait_balanced:
            return wait_until_balanced(line.seconds);
        case Verb::wait_processed:
            RETURN_IF_ERROR(
                wait_until_processed(program_->records().progress().inputs + 1, line.seconds));
            return wait(straggler_seconds);
        default:
            if (line.verb == Verb::aim || needs_program(line.verb)) return inject_at_clients(line);
            return changes_brokers(line.verb) ? resize(line) : inject(line);
    }
}

base::Status Conductor::wait(double seconds) {
    const base::Status waited = wait_until([] { return false; }, seconds, "");
    return absl::IsDeadlineExceeded(waited) ? base::ok() : waited;
}

base::Status Conductor::wait_until(base::Function<bool()> reached, double seconds,
                                   const std::string& what) {
    const auto until = Clock::now() + std::chrono::duration<double>(seconds);
    // Only then does every majority of the replicas have all acknowledged records.
    const bool must_be_led = !target_.is_external() && 2 * scenario_.min_isr > scenario_.replicas;
    while (!reached()) {
        if (program_ != nullptr) RETURN_IF_ERROR(supervise_program());
        if (must_be_led)
            leaderless_.observe(recorder_.now(), watch_.now(), healthy_brokers(), voters());
        if (all_in_sync(watch_.now())) fault_log_.on_in_sync(recorder_.now());
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
        if (left.count() <= 0)
            return absl::DeadlineExceededError(what + " after " +
                                               std::to_string(std::lround(seconds)) + " s");
        constexpr std::chrono::milliseconds pause{50};
        if (signals_.wait(std::min(left, pause))) return absl::CancelledError("interrupted");
    }
    return base::ok();
}

base::Status Conductor::wait_in_sync(double seconds) {
    base::Status failed;  // an error from supervising the brokers
    const auto settled = [&] {
        const auto result = target_.is_settled(all_in_sync(watch_.now()));
        failed = result.status();
        return !failed.ok() || *result;
    };
    base::Status waited = wait_until(settled, seconds, "not all replicas are in sync");
    if (!failed.ok()) return failed;
    if (waited.ok()) fault_log_.on_in_sync(recorder_.now());
    // The cause may be a topic that is not the lab's.
    const std::string reason = target_.unsettled();
    if (!absl::IsDeadlineExceeded(waited) || reason.empty()) return waited;
    return absl::DeadlineExceededError(base::message(waited) + ": " + reason);
}

base::Status Conductor::wait_for_leaders(double seconds) {
    const auto led = [&] { return all_led(watch_.now()) && target_.is_led(); };
    RETURN_IF_ERROR(wait_until(led, seconds, "not every partition has a leader"));
    if (!last_start_) return base::ok();
    const Step& start = steps_[*last_start_];
    steps_.back().detail = "every partition had a leader " +
                           time_text(recorder_.now() - start.until) + " after broker " +
                           cli::joined(start.brokers) + " was started";
    screen_.note(steps_.back().detail);
    return base::ok();
}

base::Status Conductor::wait_for_progress(double seconds) {
    const auto counts = [&] {
        std::vector<uint64_t> out;
        for (const load::Tally& one : load_.tallies) out.push_back(one.acknowledged());
        // Acknowledgements don't prove that transactions commit.
        if (scenario_.transactions) out.push_back(load_.committed);
        return out;
    };
    const std::vector<uint64_t> before = counts();
    const auto moved = [&] {
        const std::vector<uint64_t> now = counts();
        return std::ranges::equal(now, before, std::ranges::greater{});
    };
    return wait_until(moved, seconds, "not every partition acknowledges, or nothing is committed");
}

base::Status Conductor::perform(const ActionRequest& request) {
    if (acts_on_program(request.action)) return program_->execute(request.action);
    fault_log_.on_action(request, recorder_.now());
    return target_.execute(request);
}

base::Status Conductor::inject(const Instruction& line) {
    recorder_.expect_fault();
    Step& step = steps_.back();
    ASSIGN_OR_RETURN(step.brokers, find(line.selector));
    // A broker that is down can't get in sync.
    if (needs_replicas(line.verb) && !are_down(step.brokers))
        RETURN_IF_ERROR(wait_in_sync(in_sync_timeout_seconds));
    leaderless_.reset();
    const VerbInfo& info = verb_info(line.verb);
    const int64_t since_ns = monotonic_ns();
    ActiveFault active{{info.action, step.brokers}, steps_.size() - 1, watch_.now(), since_ns};
    active.request.seconds = line.verb == Verb::clock_behind ? -line.seconds : line.seconds;
    active.request.megabytes = line.megabytes;
    active.request.bytes = line.bytes;
    active.request.damage = line.damage;
    active.request.option = line.option;
    active.request.on_detail = [this, at = active.step](const std::string& what) {
        steps_[at].detail += ": " + what;
    };
    active.request.topic = load_.options.topics.front();
    if (line.verb == Verb::cut) {
        ASSIGN_OR_RETURN(active.request.others, find(line.other));
    }
    // With acks=1, slow syncs make the most recently acknowledged records unsynced, as in a worst
    // case.
    if (line.verb == Verb::lose_power && !scenario_.acks_all) active.request.seconds = 1.5;
    step.detail = describe(step.brokers);
    last_ = step.brokers;
    if (line.verb == Verb::restart) return restart(step.brokers);
    if (is_runbook_step(line.verb)) return run_runbook_step(info, active.request);
    if (line.verb == Verb::reassign || line.rhythm.fault_seconds > 0) {
        base::Status done =
            line.verb == Verb::reassign ? reassign(step.brokers) : inject_timed(line, active);
        steps_.back().healed = recorder_.now();
        return done;
    }
    active.request.is_observed = [this, injected = active] { return is_visible(injected); };
    base::Status done = perform(active.request);
    // An injection that was interrupted, or failed halfway, is undone as well.
    active.done = done.ok();
    if (line.verb == Verb::lose_power) mark_over(FaultAction::free_disk, step.brokers);
    active_.push_back(std::move(active));
    if (done.ok()) screen_.note(info.past_tense + step.detail);
    return done;
}

/// A rolling restart, as in an upgrade. Recovery counts from the last start.
base::Status Conductor::restart(const std::vector<int32_t>& brokers) {
    for (const int32_t one : brokers) {
        recorder_.set_activity("restart broker " + std::to_string(one));
        const std::string detail = describe({one});
        // The fault is active until the broker is back, so that a signal does not leave it stopped.
        active_.push_back({{FaultAction::stop, {one}}, steps_.size() - 1, {}});
        RETURN_IF_ERROR(perform({FaultAction::stop, {one}}));
        const double began = recorder_.now();
        RETURN_IF_ERROR(perform({FaultAction::start, {one}}));
        active_.pop_back();
        record_start(steps_.back(), began);
        screen_.note("restarted " + detail);
        RETURN_IF_ERROR(wait_in_sync(in_sync_timeout_seconds));
    }
    return base::ok();
}

/// Injects and undoes the fault once in each round, always on the same brokers.
base::Status Conductor::inject_timed(const Instruction& line, const ActiveFault& fault) {
    const Rhythm& rhythm = line.rhythm;
    const std::optional<ActionRequest> back = inverse_of(fault.request);
    CHECK(back.has_value());  // see can_be_timed()
    // A cluster may ride out a short pause or cut without any sign.
    bool is_verified = is_pause(line.verb) || line.verb == Verb::cut;
    const double began = recorder_.now();
    for (int round = 0; round < rhythm.rounds; ++round) {
        RETURN_IF_ERROR(wait(began + round * rhythm.period_seconds - recorder_.now()));
        // The fault is active until it is undone, so that a signal does not leave it behind.
        active_.push_back(fault);
        RETURN_IF_ERROR(perform(fault.request));
        if (round == 0) screen_.note(verb_info(line.verb).past_tense + steps_.back().detail);
        RETURN_IF_ERROR(wait(rhythm.fault_seconds));
        is_verified = is_verified || has_effect(fault);
        RETURN_IF_ERROR(perform(*back));
        active_.pop_back();
    }
    return is_verified ? base::ok() : base::precondition("`" + line.text + "` had no effect");
}

base::Status Conductor::run_runbook_step(const VerbInfo& info, const ActionRequest& request) {
    // An unreachable cluster must not pass for one that refuses.
    RETURN_IF_ERROR(controller().status());
    // With the default mode, the balancer would leave the moved partitions alone from now on.
    if (info.verb == Verb::decommission && runs_balancer())
        RETURN_IF_ERROR(set_balancer_mode("all"));
    RETURN_IF_ERROR(perform(request));
    steps_.back().healed = recorder_.now();
    screen_.note(info.past_tense + steps_.back().detail);
    return base::ok();
}

base::Status Conductor::reassign(const std::vector<int32_t>& brokers) {
    if (!runs_balancer()) return move_away_and_back(brokers);
    // The balancer would undo the round trip while it is in progress.
    RETURN_IF_ERROR(set_balancer_mode("off"));
    RETURN_IF_ERROR(wait_in_sync(in_sync_timeout_seconds));
    RETURN_IF_ERROR(move_away_and_back(brokers));
    // With the default mode, the partitions would never move to an added broker again.
    return set_balancer_mode("all");
}

base::Status Conductor::move_away_and_back(const std::vector<int32_t>& brokers) {
    const cli::Interruption interruption([this] { return signals_.wait({}).has_value(); });
    const std::string& topic = load_.options.topics.front();
    const auto wait_for = [&](const std::string& what, auto reached) {
        const base::Status seen =
            wait_until([&] { return reached(watch_.now()); }, effect_timeout_seconds, what);
        return absl::IsDeadlineExceeded(seen) ? base::precondition(base::message(seen)) : seen;
    };
    for (const int32_t broker : brokers) {
        ASSIGN_OR_RETURN(const RoundTrip trip, plan_round_trip(broker, all(), watch_.now()));
        const auto are_at = [&](const std::vector<int32_t>& replicas) {
            return [&trip, replicas](const std::vector<PartitionState>& now) {
                return has_settled_on(now[trip.partition], replicas);
            };
        };
        RETURN_IF_ERROR(move_partition(target_.clients(), topic, trip.partition, trip.away));
        RETURN_IF_ERROR(wait_for("a partition did not move away", are_at(trip.away)));
        RETURN_IF_ERROR(move_partition(target_.clients(), topic, trip.partition, trip.back));
        RETURN_IF_ERROR(wait_for("a partition did not move back", are_at(trip.back)));
        RETURN_IF_ERROR(elect_preferred(target_.clients(), topic, trip.partition));
        RETURN_IF_ERROR(wait_for("it did not get its new leader", [&](const auto& now) {
            return now[trip.partition].leader == broker;
        }));
        screen_.note("lab-" + std::to_string(trip.partition) + " left broker " +
                     std::to_string(broker) + " and came back");
    }
    return base::ok();
}

}  // namespace lab
