#include "common/io/limited_pool.h"

#include <utility>

namespace io {

void LimitedPool::run(base::Function<void()> work) {
    {
        const std::lock_guard lock(mutex_);
        if (running_ == max_running_) return queued_.push_back(std::move(work));
        ++running_;
    }
    start(std::move(work));
}

void LimitedPool::start(base::Function<void()> work) {
    shards_.block([self = shared_from_this(), work = std::move(work)]() mutable {
        work();
        std::unique_lock lock(self->mutex_);
        if (self->queued_.empty()) {
            --self->running_;
            return;
        }
        auto next = std::move(self->queued_.front());
        self->queued_.pop_front();
        lock.unlock();
        self->start(std::move(next));
    });
}

}  // namespace io
