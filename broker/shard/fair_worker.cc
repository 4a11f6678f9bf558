#include "broker/shard/fair_worker.h"

#include <utility>

namespace broker {

std::string user_for_turns(const Principal* principal, std::string_view fallback) {
    const bool is_known = principal != nullptr && principal->authenticated && !principal->node;
    return is_known ? principal->name : " " + std::string(fallback);
}

void FairWorker::run(const std::string& user, Job job) {
    std::unique_lock lock(mutex_);
    if (stopped_ || !queue_.has_room(user, limits_.max_waiting)) {
        lock.unlock();
        return job(false);
    }
    queue_.push(user, {std::move(job), thread_.now()});
    // Posted under the lock, so that no job arrives after stop() has returned.
    thread_.post([this] { run_next(); });
}

void FairWorker::run_next() {
    std::unique_lock lock(mutex_);
    Waiting next = queue_.pop();
    const bool runs = !stopped_ && thread_.now() - next.since <= limits_.max_wait_ms;
    lock.unlock();
    const double start = cpu_clock_();
    std::exchange(next.job, nullptr)(runs);
    const double seconds = cpu_clock_() - start;
    lock.lock();
    queue_.charge(seconds);
}

void FairWorker::stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
}

size_t FairWorker::waiting() const {
    const std::lock_guard lock(mutex_);
    return queue_.size();
}

}  // namespace broker
