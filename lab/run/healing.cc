// The part of Conductor that verifies the effects of faults, and undoes them.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "cli/terminal/output.h"
#include "lab/faults/fault_table.h"
#include "lab/run/conductor.h"

namespace cli::trial {
namespace {

void add_missing(std::vector<int32_t>& to, const std::vector<int32_t>& more) {
    for (const int32_t one : more)
        if (std::ranges::find(to, one) == to.end()) to.push_back(one);
    std::ranges::sort(to);
}

}  // namespace

bool Conductor::has_effect(const Open& open) const {
    if (open.proven) return true;
    const std::vector<Told> now = watch_.now();
    const auto all_have_met = [&] {
        return std::ranges::all_of(open.act.brokers, [&](int32_t broker) {
            return target_.has_met(open.act.deed, broker).value_or(true);
        });
    };
    switch (open.act.deed) {
        // These fail unless they complete.
        case Deed::back_up_disk:
        case Deed::send_bulk:
        case Deed::send_imitations:
            return true;
        case Deed::cut: {
            std::vector<int32_t> both = open.act.brokers;
            add_missing(both, open.act.others);
            // The broker may still have been out of sync from the previous fault.
            return has_lost_any(both, open.before, now) ||
                   (!target_.is_foreign() && are_out(open.act.brokers, now));
        }
        case Deed::slow_disk:
        case Deed::fail_disk:
        case Deed::fill_disk:
        case Deed::fill_metadata:
        case Deed::damage_log:
        case Deed::move_clock:
        case Deed::drop_requests:
        case Deed::drop_answers:
        case Deed::large_requests:
        case Deed::slow_network:
            return all_have_met();
        case Deed::silence:
            if (!all_have_met()) return false;
            [[fallthrough]];
        default:
            // Without a quorum the metadata can't show that a broker is down.
            if (!target_.is_foreign() && !is_majority(sound_brokers(), all()) &&
                std::ranges::none_of(open.act.brokers, [&](int32_t broker) {
                    return watch_.answers_since(broker).has_value();
                }))
                return true;
            return target_.is_sure(open.act.deed) || are_out(open.act.brokers, now) ||
                   (target_.is_foreign() &&
                    have_come_back(open.act.brokers, open.before, watch_.since(open.since_ns)));
    }
}

/// Whether the operator has injected the fault. That may take an hour, in which leaders also change
/// without any fault.
bool Conductor::shows(const Open& open) const {
    if (!has_effect(open)) return false;
    if (open.act.deed == Deed::cut) return !all_in_sync(watch_.now());
    return std::ranges::all_of(open.act.brokers, [&](int32_t broker) {
        return watch_.answers_since(broker).value_or(INT64_MAX) > open.since_ns;
    });
}

base::Status Conductor::see_effects(double seconds) {
    const Open* without = nullptr;
    const auto all_seen = [&] {
        // The effect of an incomplete injection is unknown.
        const auto found = std::ranges::find_if(
            open_, [&](const Open& one) { return one.done && !has_effect(one); });
        without = found == open_.end() ? nullptr : &*found;
        return without == nullptr;
    };
    const base::Status seen = wait_until(all_seen, seconds, "no effect");
    if (seen.ok())
        for (Open& open : open_) open.proven = open.done;
    if (!absl::IsDeadlineExceeded(seen)) return seen;
    return base::precondition("`" + steps_[without->step].text + "` had " + base::message(seen));
}

std::vector<int32_t> Conductor::sound_brokers() const {
    std::vector<int32_t> out = all();
    for (const Open& open : open_) {
        if (!opposite(open.act)) continue;
        for (const int32_t broker : open.act.brokers)
            if (std::ranges::find(open.over, broker) == open.over.end()) std::erase(out, broker);
    }
    return out;
}

bool Conductor::are_down(const std::vector<int32_t>& brokers) const {
    const std::vector<int32_t> ended = target_.ended();
    return std::ranges::all_of(
        brokers, [&](int32_t one) { return std::ranges::find(ended, one) != ended.end(); });
}

void Conductor::mark_over(Deed remedy, const std::vector<int32_t>& brokers) {
    for (Open& open : open_) {
        const std::optional<Act> back = opposite(open.act);
        if (back && back->deed == remedy && !harms_data(open.act.deed))
            add_missing(open.over, brokers);
    }
}

void Conductor::record_start(lab::Step& fault, double began) {
    fault.back = recorder_.now();
    fault.healed = target_.is_manual(Deed::start) ? fault.back : began;
}

/// Does not wait until the brokers serve, as they may need others that are still down.
base::Status Conductor::start(const lab::Who& who) {
    ASSIGN_OR_RETURN(const std::vector<int32_t> brokers, find(who));
    steps_.back().brokers = brokers;
    RETURN_IF_ERROR(see_effects());
    const double began = recorder_.now();
    RETURN_IF_ERROR(target_.carry_out({Deed::launch, brokers}));
    mark_over(Deed::start, brokers);
    for (const Open& open : open_)
        if (lab::Step& fault = steps_[open.step];
            fault.healed < 0 && std::ranges::all_of(open.act.brokers, [&](int32_t one) {
                return std::ranges::count(open.over, one) > 0;
            }))
            fault.healed = began;
    last_start_ = steps_.size() - 1;
    screen_.note("started broker " + joined(brokers));
    return base::ok();
}

base::Status Conductor::heal() {
    last_start_.reset();
    const base::Status seen = see_effects();
    if (absl::IsCancelled(seen)) return seen;
    const base::Status undone = undo();
    // A crash is more informative than a fault without effect, and a signal is reported only once.
    return seen.ok() || absl::IsInternal(undone) || absl::IsCancelled(undone) ? undone : seen;
}

/// When all brokers that a fault terminated served again, if something other than the lab restarted
/// them.
std::optional<double> Conductor::returned(const Open& open) {
    if (!open.done || !target_.is_foreign()) return std::nullopt;
    const auto missed_ns = watch_.missed_at(open.act.brokers, open.before, open.since_ns);
    if (!missed_ns) return std::nullopt;
    int64_t back_ns = 0;
    for (const int32_t broker : open.act.brokers) {
        // A broker that has just gone down may have responded a moment ago.
        const std::optional<int64_t> since_ns = watch_.answers_since(broker, *missed_ns);
        if (!since_ns) return std::nullopt;
        back_ns = std::max(back_ns, *since_ns);
    }
    const std::string who = "broker " + joined(open.act.brokers);
    const std::string how = back_ns > open.since_ns
                                ? " was started again by somebody else"
                                : " was back before anybody could look: its recovery counts from "
                                  "when others missed it";
    screen_.note(who + how);
    steps_[open.step].detail += "; it" + how;
    // Other brokers may have noticed its absence shortly after it was back.
    return recorder_.at(std::max(back_ns, *missed_ns));
}

base::Status Conductor::undo() {
    base::Status status = target_.look_for_crashes();  // later, the first failure
    const auto carry_out = [&](const Act& act) {
        // After a signal, run() undoes the rest without waiting for the operator.
        if (absl::IsCancelled(status)) return false;
        const base::Status done = target_.carry_out(act);
        if (status.ok() || absl::IsCancelled(done)) status = done;
        return done.ok();
    };
    std::vector<Open> ended;  // the faults that a start undoes
    std::vector<int32_t> starting, told;
    for (Open& open : std::exchange(open_, {})) {
        std::optional<Act> back = opposite(open.act);
        if (back && back->deed == Deed::start) {
            open.back = returned(open);
            add_missing(starting, back->brokers);
            if (open.done && !open.back) add_missing(told, back->brokers);
            ended.push_back(std::move(open));
            continue;
        }
        // If the fault was never observable, its end won't be either.
        if (back && open.done && has_effect(open))
            back->is_seen = [this] { return all_in_sync(watch_.now()); };
        if (back && !carry_out(*back)) open_.push_back(open);
        steps_[open.step].healed = recorder_.now();
    }
    // A broker exits if its disk fails.
    add_missing(starting, target_.ended());
    add_missing(told, target_.ended());
    const double began = recorder_.now();
    if (!starting.empty() && !carry_out({Deed::start, starting}))
        open_.insert(open_.end(), ended.begin(), ended.end());
    for (const Open& open : ended) {
        lab::Step& step = steps_[open.step];
        if (open.back) step.healed = step.back = *open.back;
        else if (step.healed < 0) record_start(step, began);
    }
    for (Open& open : open_) open.done = false;  // its effect may have passed
    if (!status.ok()) return status;
    const std::string done = told.empty() ? "" : "started broker " + joined(told) + " again";
    screen_.note(done.empty() ? "healed" : done);
    if (!steps_.empty() && steps_.back().kind == lab::Step::Kind::heal) steps_.back().detail = done;
    return status;
}

}  // namespace cli::trial
