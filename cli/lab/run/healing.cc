// The part of Conductor that verifies the effects of faults, and undoes them.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "cli/lab/faults/fault_table.h"
#include "cli/lab/run/conductor.h"
#include "cli/terminal/output.h"
#include "common/base/contains.h"

namespace lab {
namespace {

void add_missing(std::vector<int32_t>& to, const std::vector<int32_t>& more) {
    for (const int32_t one : more)
        if (!base::contains(to, one)) to.push_back(one);
    std::ranges::sort(to);
}

}  // namespace

bool Conductor::has_effect(const ActiveFault& active) const {
    if (active.verified || acts_on_program(active.request.action)) return true;
    const std::vector<PartitionState> now = watch_.now();
    const auto has_hit = [&](int32_t broker) {
        return target_.has_hit_fault(active.request.action, broker).value_or(true);
    };
    const auto all_have_hit = [&] { return std::ranges::all_of(active.request.brokers, has_hit); };
    switch (active.request.action) {
        // These fail unless they complete.
        case FaultAction::back_up_disk:
        case FaultAction::send_bulk:
        case FaultAction::send_imitations:
            return true;
        case FaultAction::aim:
            return target_.hits_of(active.request.option) > 0;
        case FaultAction::cut: {
            std::vector<int32_t> both = active.request.brokers;
            add_missing(both, active.request.others);
            // The broker may still have been out of sync from the previous fault.
            return has_lost_any(both, active.before, now) ||
                   (!target_.is_external() && are_out(active.request.brokers, now));
        }
        case FaultAction::slow_disk:
        case FaultAction::fail_disk:
        case FaultAction::fill_disk:
        case FaultAction::fill_metadata:
        case FaultAction::damage_log:
        case FaultAction::misconfigure:
        case FaultAction::drop_requests:
        case FaultAction::drop_responses:
        case FaultAction::drop_large_packets:
        case FaultAction::large_requests:
        case FaultAction::slow_network:
            return all_have_hit();
        case FaultAction::move_clock:
            // A broker that is down reads the clock when it starts.
            return std::ranges::all_of(active.request.brokers, [&](int32_t broker) {
                return has_hit(broker) || are_down({broker});
            });
        case FaultAction::slow_dns:
            // Only a broker that connects resolves a name, and one that is down can't.
            return std::ranges::any_of(active.request.brokers, has_hit);
        case FaultAction::disconnect_bucket:
            return has_hit(active.request.brokers.front());  // they share it
        case FaultAction::silence:
            if (!all_have_hit()) return false;
            [[fallthrough]];
        default:
            // Without a quorum the metadata can't show that a broker is down.
            if (!target_.is_external() && !is_majority(healthy_brokers(), voters()) &&
                std::ranges::none_of(active.request.brokers, [&](int32_t broker) {
                    return watch_.responding_since(broker).has_value();
                }))
                return true;
            return target_.is_certain(active.request.action) ||
                   are_out(active.request.brokers, now) ||
                   (target_.is_external() && have_restarted(active.request.brokers, active.before,
                                                            watch_.since(active.since_ns)));
    }
}

/// Whether the operator has injected the fault. That may take an hour, in which leaders also change
/// without any fault.
bool Conductor::is_visible(const ActiveFault& active) const {
    if (!has_effect(active)) return false;
    if (active.request.action == FaultAction::cut) return !all_in_sync(watch_.now());
    return std::ranges::all_of(active.request.brokers, [&](int32_t broker) {
        return watch_.responding_since(broker).value_or(INT64_MAX) > active.since_ns;
    });
}

base::Status Conductor::wait_for_effects(double seconds) {
    const ActiveFault* ineffective = nullptr;
    const auto all_seen = [&] {
        // The effect of an incomplete injection is unknown.
        const auto found = std::ranges::find_if(
            active_, [&](const ActiveFault& one) { return one.done && !has_effect(one); });
        ineffective = found == active_.end() ? nullptr : &*found;
        return ineffective == nullptr;
    };
    base::Status seen = wait_until(all_seen, seconds, "no effect");
    if (seen.ok())
        for (ActiveFault& active : active_) active.verified = active.done;
    if (!absl::IsDeadlineExceeded(seen)) return seen;
    return base::precondition("`" + steps_[ineffective->step].text + "` had " +
                              base::message(seen));
}

std::vector<int32_t> Conductor::healthy_brokers() const {
    std::vector<int32_t> out = all();
    for (const ActiveFault& active : active_) {
        // Brokers must serve without their bucket.
        if (!inverse_of(active.request) || active.request.action == FaultAction::disconnect_bucket)
            continue;
        for (const int32_t broker : active.request.brokers)
            if (!base::contains(active.over, broker)) std::erase(out, broker);
    }
    return out;
}

bool Conductor::are_down(const std::vector<int32_t>& brokers) const {
    const std::vector<int32_t> ended = target_.ended();
    return std::ranges::all_of(brokers, [&](int32_t one) { return base::contains(ended, one); });
}

void Conductor::mark_over(FaultAction remedy, const std::vector<int32_t>& brokers) {
    for (ActiveFault& active : active_) {
        const std::optional<ActionRequest> back = inverse_of(active.request);
        if (back && back->action == remedy && !harms_data(active.request.action))
            add_missing(active.over, brokers);
    }
}

void Conductor::record_start(Step& fault, double began) {
    fault.back = recorder_.now();
    fault.healed = target_.is_manual(FaultAction::start) ? fault.back : began;
}

/// Does not wait until the brokers serve, as they may need others that are still down.
base::Status Conductor::start(const BrokerSelector& selector) {
    ASSIGN_OR_RETURN(const std::vector<int32_t> brokers, find(selector));
    steps_.back().brokers = brokers;
    RETURN_IF_ERROR(wait_for_effects());
    const double began = recorder_.now();
    RETURN_IF_ERROR(perform({FaultAction::launch, brokers}));
    mark_over(FaultAction::start, brokers);
    for (const ActiveFault& active : active_)
        if (Step& fault = steps_[active.step];
            fault.healed < 0 && std::ranges::all_of(active.request.brokers, [&](int32_t one) {
                return base::contains(active.over, one);
            }))
            fault.healed = began;
    last_start_ = steps_.size() - 1;
    screen_.note("started broker " + cli::joined(brokers));
    return base::ok();
}

base::Status Conductor::heal() {
    last_start_.reset();
    base::Status seen = wait_for_effects();
    if (absl::IsCancelled(seen)) return seen;
    const base::Status undone = undo();
    // A crash is more informative than a fault without effect, and a signal is reported only once.
    return seen.ok() || absl::IsInternal(undone) || absl::IsCancelled(undone) ? undone : seen;
}

base::Status Conductor::replace_cluster(const char* detail) {
    RETURN_IF_ERROR(wait_for_effects());
    const double began = recorder_.now();
    RETURN_IF_ERROR(replace_cluster_());
    fault_log_.on_replacement(all(), {began, recorder_.now()});
    for (const ActiveFault& active : std::exchange(active_, {}))
        record_start(steps_[active.step], began);
    leaderless_.reset();
    steps_.back().detail = detail;
    screen_.note(steps_.back().detail);
    return base::ok();
}

/// When all brokers that a fault terminated served again, if something other than the lab restarted
/// them.
std::optional<double> Conductor::restarted_at(const ActiveFault& active) {
    if (!active.done || !target_.is_external()) return std::nullopt;
    const auto missed_ns = watch_.missed_at(active.request.brokers, active.before, active.since_ns);
    if (!missed_ns) return std::nullopt;
    int64_t back_ns = 0;
    for (const int32_t broker : active.request.brokers) {
        // A broker that has just gone down may have responded a moment ago.
        const std::optional<int64_t> since_ns = watch_.responding_since(broker, *missed_ns);
        if (!since_ns) return std::nullopt;
        back_ns = std::max(back_ns, *since_ns);
    }
    const std::string subject = "broker " + cli::joined(active.request.brokers);
    const std::string explanation =
        back_ns > active.since_ns ? " was started again by somebody else"
                                  : " was back before anybody could look: its recovery counts from "
                                    "when others missed it";
    screen_.note(subject + explanation);
    steps_[active.step].detail += "; it" + explanation;
    // Other brokers may have noticed its absence shortly after it was back.
    return recorder_.at(std::max(back_ns, *missed_ns));
}

base::Status Conductor::undo() {
    base::Status status = target_.check_for_crashes();  // later, the first failure
    const auto execute = [&](const ActionRequest& request) {
        // After a signal, run() undoes the rest without waiting for the operator.
        if (absl::IsCancelled(status)) return false;
        const base::Status done = perform(request);
        if (status.ok() || absl::IsCancelled(done)) status = done;
        return done.ok();
    };
    std::vector<ActiveFault> ended;  // the faults that a start undoes
    std::vector<int32_t> starting, reported;
    for (ActiveFault& active : std::exchange(active_, {})) {
        std::optional<ActionRequest> back = inverse_of(active.request);
        if (back && back->action == FaultAction::start) {
            active.back = restarted_at(active);
            add_missing(starting, back->brokers);
            if (active.done && !active.back) add_missing(reported, back->brokers);
            ended.push_back(std::move(active));
            continue;
        }
        // If the fault was never observable, its end won't be either.
        if (back && active.done && has_effect(active))
            back->is_observed = [this] { return all_in_sync(watch_.now()); };
        if (back && !execute(*back)) active_.push_back(active);
        steps_[active.step].healed = recorder_.now();
    }
    // A broker exits if its disk fails.
    add_missing(starting, target_.ended());
    add_missing(reported, target_.ended());
    const double began = recorder_.now();
    if (!starting.empty() && !execute({FaultAction::start, starting}))
        active_.insert(active_.end(), ended.begin(), ended.end());
    for (const ActiveFault& active : ended) {
        Step& step = steps_[active.step];
        if (active.back) step.healed = step.back = *active.back;
        else if (step.healed < 0) record_start(step, began);
    }
    for (ActiveFault& active : active_) active.done = false;  // its effect may have passed
    if (!status.ok()) return status;
    const std::string done =
        reported.empty() ? "" : "started broker " + cli::joined(reported) + " again";
    screen_.note(done.empty() ? "healed" : done);
    if (!steps_.empty() && steps_.back().kind == Step::Kind::heal) steps_.back().detail = done;
    return status;
}

}  // namespace lab
