#include "tests/cluster_sim/fiber.h"

#include <ucontext.h>

#include <memory>
#include <vector>

#include "common/base/check.h"

namespace cluster_sim {

class Fiber {
  public:
    static constexpr size_t kStackBytes = 256 << 10;

    ucontext_t context{};
    std::vector<char> stack = std::vector<char>(kStackBytes);
    base::Function<void()> work;
};

namespace {

struct Fibers {
    ucontext_t scheduler{};
    Fiber* current = nullptr;
    std::vector<std::unique_ptr<Fiber>> all;
    std::vector<Fiber*> idle;
};

Fibers& fibers() {
    static Fibers instance;
    return instance;
}

[[noreturn]] void run_fiber() {
    Fiber* const self = fibers().current;
    for (;;) {
        std::exchange(self->work, nullptr)();
        fibers().idle.push_back(self);
        suspend_fiber();
    }
}

Fiber* make_fiber() {
    Fiber* fiber = fibers().all.emplace_back(std::make_unique<Fiber>()).get();
    CHECK(getcontext(&fiber->context) == 0);
    fiber->context.uc_stack = {fiber->stack.data(), 0, fiber->stack.size()};
    makecontext(&fiber->context, run_fiber, 0);
    return fiber;
}

}  // namespace

void start_fiber(base::Function<void()> work) {
    auto& idle = fibers().idle;
    if (idle.empty()) idle.push_back(make_fiber());
    Fiber* fiber = idle.back();
    idle.pop_back();
    fiber->work = std::move(work);
    resume_fiber(fiber);
}

Fiber* current_fiber() { return fibers().current; }

void suspend_fiber() {
    Fiber* self = std::exchange(fibers().current, nullptr);
    CHECK(self != nullptr && swapcontext(&self->context, &fibers().scheduler) == 0);
}

void resume_fiber(Fiber* fiber) {
    CHECK(std::exchange(fibers().current, fiber) == nullptr);
    CHECK(swapcontext(&fibers().scheduler, &fiber->context) == 0);
}

}  // namespace cluster_sim
