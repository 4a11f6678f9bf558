#include "client/cluster/loop.h"

#include <utility>

#include "client/cluster/clock.h"

namespace client {

namespace {

thread_local const Loop* current_loop = nullptr;

}  // namespace

Loop::Loop(Tick tick) : tick_(std::move(tick)), thread_([this] { run(); }) {}

bool Loop::on_loop_thread() const { return current_loop == this; }

void Loop::post(base::Function<void()> task) {
    {
        const std::scoped_lock lock(mutex_);
        if (stopped_) return;
        posted_.push_back(std::move(task));
        woken_ = true;
    }
    wakeup_.notify_one();
}

void Loop::wake() {
    if (woken_.load(std::memory_order_relaxed)) return;
    {
        const std::scoped_lock lock(mutex_);
        woken_ = true;
    }
    wakeup_.notify_one();
}

void Loop::stop() {
    {
        const std::scoped_lock lock(mutex_);
        stopped_ = true;
    }
    wakeup_.notify_one();
    if (thread_.joinable()) thread_.join();
}

void Loop::run() {
    current_loop = this;
    std::vector<base::Function<void()>> tasks;
    base::InstantMs next_tick_at = 0;
    while (true) {
        {
            std::unique_lock lock(mutex_);
            wakeup_.wait_until(lock, time_point_of(next_tick_at),
                               [this] { return woken_ || stopped_; });
            if (stopped_) return;
            woken_ = false;
            tasks.swap(posted_);
        }
        for (auto& task : tasks) task();
        tasks.clear();
        next_tick_at = tick_();
    }
}

}  // namespace client
