#include "client/cluster/notifier.h"

#include "client/cluster/clock.h"

namespace client {

void Bell::ring() {
    const std::scoped_lock lock(mutex_);
    ++rings_;
    rung_.notify_all();
}

uint64_t Bell::rings() const {
    const std::scoped_lock lock(mutex_);
    return rings_;
}

void Bell::wait(uint64_t rings, base::InstantMs until) {
    std::unique_lock lock(mutex_);
    rung_.wait_until(lock, time_point_of(until), [&] { return rings_ > rings; });
}

}  // namespace client
