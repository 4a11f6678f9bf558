#pragma once
#include "common/base/function.h"

namespace cluster_sim {

/// A stack of its own, on which code that blocks can be suspended in the middle of a call. Only one
/// fiber runs at a time, on the program's only thread.
class Fiber;

/// Runs `work` on a fiber, until it ends or calls suspend_fiber(). Not from a fiber.
void start_fiber(base::Function<void()> work);
/// Null outside of fibers.
Fiber* current_fiber();
/// Returns once resume_fiber() is called for this fiber.
void suspend_fiber();
/// Runs a suspended fiber until it ends or is suspended again. Not from a fiber.
void resume_fiber(Fiber*);

}  // namespace cluster_sim
