#include <algorithm>

#include "cli/lab/sim/corruptions.h"
#include "cli/lab/sim/edits.h"
#include "cli/lab/sim/fake_queue.h"

namespace lab::sim {
namespace {

/// Makes a process that is no member acquire the record of `of`, before the event `at`.
void deliver_again(Events& events, const Event* at, const Event& of) {
    Event acquire = of;
    acquire.op = Op::acquire;
    acquire.phase = Phase::ok;
    acquire.process = 0;
    events.insert(events.begin() + (at - events.data()),
                  {{.op = Op::share_fetch, .phase = Phase::invoke}, acquire});
}

/// How many accepts and rejects were sent for the record, plus one if it is a dead letter.
int64_t possible_completions(const Events& events, base::Offset offset) {
    return std::ranges::count_if(events, [&](const Event& e) {
        return e.offset == offset && (is(e, Op::accept, Phase::invoke) ||
                                      is(e, Op::reject, Phase::invoke) || is(e, Op::dead_letter));
    });
}

bool forget_an_accept(Events& events, Random& random) {
    const Event* const accept =
        one_of(events, random, [](const Event& e) { return is(e, Op::accept); });
    if (accept == nullptr) return false;
    deliver_again(events, accept + 1, *accept);
    return true;
}

bool ignore_a_lock(Events& events, Random& random) {
    const Event* at = one_of(events, random, [&](const Event& e) {
        return is(e, Op::accept) && possible_completions(events, e.offset) == 1;
    });
    if (at == nullptr) return false;
    const uint32_t holder = at->process;
    while (at->process != holder || !is(*at, Op::accept, Phase::invoke)) --at;
    deliver_again(events, at, *at);
    return true;
}

bool count_past_the_limit(Events& events, Random& random) {
    Event* const acquire =
        one_of(events, random, [](const Event& e) { return is(e, Op::acquire); });
    if (acquire == nullptr) return false;
    acquire->epoch = queue_delivery_limit + 1;
    return true;
}

bool forget_the_count(Events& events, Random& random) {
    const Event* const last = one_of(events, random, [&](const Event& e) {
        const auto completes = [&](const Event& other) {
            return other.offset == e.offset && (is(other, Op::accept) || is(other, Op::reject));
        };
        return is(e, Op::release) && e.epoch == queue_delivery_limit &&
               std::ranges::none_of(events, completes) &&
               std::ranges::count_if(events, [&](const Event& other) {
                   return is(other, Op::release) && other.offset == e.offset;
               }) == queue_delivery_limit;
    });
    if (last == nullptr) return false;
    Event first = *last;
    first.epoch = 1;
    deliver_again(events, &events.back(), first);
    return true;
}

bool skip_a_record(Events& events, Random& random) {
    const Event* const acquire =
        one_of(events, random, [](const Event& e) { return is(e, Op::acquire); });
    if (acquire == nullptr) return false;
    const base::Offset offset = acquire->offset;
    drop(events, [&](const Event& e) {
        return e.op >= Op::acquire && e.op <= Op::dead_letter && e.offset == offset;
    });
    return true;
}

bool lose_a_dead_letter(Events& events, Random& random) {
    const Event* const letter = one_of(events, random, [&](const Event& e) {
        return is(e, Op::dead_letter) && std::ranges::none_of(events, [&](const Event& other) {
                   return other.op == Op::accept && other.offset == e.offset;
               });
    });
    if (letter == nullptr) return false;
    events.erase(events.begin() + (letter - events.data()));
    return true;
}

}  // namespace

const std::vector<Corruption>& queue_corruptions() {
    using A = Anomaly;
    static const std::vector<Corruption> all{
        {"forget an accept", A::redelivered, forget_an_accept, {A::double_holder}},
        {"ignore a lock", A::double_holder, ignore_a_lock, {A::over_delivery_limit}},
        {"count past the limit", A::over_delivery_limit, count_past_the_limit, {}},
        {"forget the count", A::over_delivery_limit, forget_the_count, {A::double_holder}},
        {"skip a record", A::queue_loss, skip_a_record, {}},
        {"lose a dead letter", A::queue_loss, lose_a_dead_letter, {A::double_holder}},
    };
    return all;
}

}  // namespace lab::sim
