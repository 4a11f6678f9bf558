#include "tests/cluster_sim/clock.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <ctime>

namespace cluster_sim {

namespace {
constexpr int64_t kUptimeMs = 1'000'000;
constexpr int64_t kUnixTimeMs = 1'800'000'000'000;
const base::sim::World* clock_source = nullptr;
}  // namespace

FakeClock::FakeClock(const base::sim::World& world) { clock_source = &world; }
FakeClock::~FakeClock() { clock_source = nullptr; }

}  // namespace cluster_sim

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved.
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
    using namespace cluster_sim;
    if (clock_source == nullptr) return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
    const bool is_wall_clock = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    const int64_t ms = clock_source->now() + (is_wall_clock ? kUnixTimeMs : kUptimeMs);
    *time = {.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1'000'000};
    return 0;
}
