#include "broker/registry/worker.h"

#include <utility>

namespace broker::schemas {

void Worker::run(Job job) {
    std::unique_lock lock(mutex_);
    if (stopped_ || waiting_ >= kMaxWaiting) {
        lock.unlock();
        return job(nullptr);
    }
    ++waiting_;
    // Posted under the lock, so that no job arrives after stop() has returned.
    thread_.post([this, job = std::move(job), queued_at = thread_.now()]() mutable {
        const bool runs = dequeue() && thread_.now() - queued_at <= kMaxWaitMs;
        job(runs ? &cache_ : nullptr);
    });
}

bool Worker::dequeue() {
    const std::lock_guard lock(mutex_);
    --waiting_;
    return !stopped_;
}

void Worker::stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
}

size_t Worker::waiting() const {
    const std::lock_guard lock(mutex_);
    return waiting_;
}

}  // namespace broker::schemas
