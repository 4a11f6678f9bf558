#include "client/cluster/notifier.h"

#include "client/cluster/clock.h"

namespace client {

void Notifier::notify() {
    const std::scoped_lock lock(mutex_);
    ++count_;
    changed_.notify_all();
}

uint64_t Notifier::count() const {
    const std::scoped_lock lock(mutex_);
    return count_;
}

void Notifier::wait(uint64_t seen, base::InstantMs deadline) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, time_point_of(deadline), [&] { return count_ > seen; });
}

}  // namespace client
