#include "cli/lab/sim/edits.h"

#include <algorithm>

namespace lab::sim {

Event* one_of(Events& events, Random& random, const Which& matches) {
    std::vector<Event*> found;
    for (Event& e : events)
        if (matches(e)) found.push_back(&e);
    return found.empty() ? nullptr : found[random() % found.size()];
}

void drop(Events& events, const Which& matches) { std::erase_if(events, matches); }

void drain_there(Events& events, Event at) {
    const auto next = std::ranges::find_if(events, [&](const Event& e) {
        return e.partition == at.partition &&
               (e.op == Op::drained || (e.op == Op::drain && e.offset > at.offset));
    });
    at.op = Op::drain;
    at.phase = Phase::ok;
    at.process = next->process;
    at.time_ns = next->time_ns;
    events.insert(next, at);
}

}  // namespace lab::sim
