#pragma once
#include <functional>
#include <random>
#include <vector>

#include "cli/lab/checker/history.h"

namespace lab::sim {

// Edits of a history, from which corruptions are built.

using Events = std::vector<Event>;
using Random = std::mt19937_64;
using Which = std::function<bool(const Event&)>;

inline bool is(const Event& e, Op op, Phase phase = Phase::ok) {
    return e.op == op && e.phase == phase;
}
inline bool is_read(const Event& e) { return e.op == Op::poll || e.op == Op::drain; }

/// A random event that matches, or null if none does.
Event* one_of(Events& events, Random& random, const Which& matches);
void drop(Events& events, const Which& matches);
/// Makes the final reader receive `at` at `at.offset` of `at.partition`.
void drain_there(Events& events, Event at);

}  // namespace lab::sim
