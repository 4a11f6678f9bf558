#pragma once
#include <functional>
#include <random>
#include <vector>

#include "lab/checker/history.h"

namespace lab::sim {

// What corruptions do to a history.

using Events = std::vector<Event>;
using Random = std::mt19937_64;
using Which = std::function<bool(const Event&)>;

inline bool is(const Event& e, Op op, Phase phase = Phase::ok) {
    return e.op == op && e.phase == phase;
}
inline bool is_read(const Event& e) { return e.op == Op::poll || e.op == Op::drain; }

/// One of those that fit, drawn; null if there is none.
Event* one_of(Events& events, Random& random, const Which& fits);
void drop(Events& events, const Which& which);
/// What the last reader gets at `at.offset` of `at.partition`.
void drain_there(Events& events, Event at);

}  // namespace lab::sim
