#include "common/io/trusted_clock.h"

#include <mutex>

#include "common/base/trusted_time.h"
#include "common/io/shard.h"

namespace io {

namespace {

struct TrustedClock {
    std::mutex mutex;
    base::TrustedTime time;
    bool read = false;
};

TrustedClock& process_clock() {
    static TrustedClock clock;
    return clock;
}

}  // namespace

base::TimestampMs trusted_clock() {
    auto& clock = process_clock();
    const std::lock_guard lock(clock.mutex);
    clock.read = true;
    return clock.time.read(monotonic_clock(), wall_clock());
}

void resume_trusted_clock(base::TimestampMs known) {
    auto& clock = process_clock();
    const std::lock_guard lock(clock.mutex);
    if (!clock.read) clock.time = base::TrustedTime(known);
}

void set_cluster_time(std::optional<base::TimestampMs> time) {
    auto& clock = process_clock();
    const std::lock_guard lock(clock.mutex);
    clock.time.set_cluster_time(monotonic_clock(), time);
}

}  // namespace io
