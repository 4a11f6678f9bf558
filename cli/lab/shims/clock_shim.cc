// Preloaded into a broker's process (LD_PRELOAD), this library shifts its wall clock. The monotonic
// clock is unchanged.
//
// CLOCK_SHIM_FILE names a file with two 64-bit numbers in native byte order: the offset in
// nanoseconds, which may change at any time, and the offset that was applied at the last read.
//
// The kernel's clock does not move, so the offset is subtracted from wall-clock deadlines.
#include <dlfcn.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <atomic>
#include <cstdarg>
#include <cstdint>
#include <ctime>

#include "cli/lab/shims/shim.h"

namespace {

using lab::shim::next;

constexpr int64_t ns_per_second = 1'000'000'000;

lab::shim::SharedTime* offset() {
    static auto* const mapped = lab::shim::map_shared_time("CLOCK_SHIM_FILE");
    return mapped;
}

void add(timespec& time, int64_t ns) {
    const int64_t sum = time.tv_nsec + ns % ns_per_second;
    time.tv_sec += ns / ns_per_second + (sum < 0 ? -1 : sum / ns_per_second);
    time.tv_nsec = (sum + ns_per_second) % ns_per_second;
}

bool is_wall(clockid_t clock) { return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE; }

int read_clock(clockid_t clock, timespec* time) {
    static const auto read = next<int (*)(clockid_t, timespec*)>("clock_gettime");
    const int result = read(clock, time);
    if (result != 0 || !is_wall(clock) || offset() == nullptr) return result;
    const int64_t ns = offset()->requested.load(std::memory_order_relaxed);
    add(*time, ns);
    if (offset()->applied.load(std::memory_order_relaxed) != ns)
        offset()->applied.store(ns, std::memory_order_relaxed);
    return result;
}

/// Converts a deadline to the kernel's clock.
timespec to_kernel_time(const timespec& until) {
    timespec out = until;
    if (offset() != nullptr) add(out, -offset()->requested.load(std::memory_order_relaxed));
    if (out.tv_sec < 0) out = {};
    return out;
}

}  // namespace

extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept { return read_clock(clock, time); }

int gettimeofday(timeval* out, void*) noexcept {
    timespec now{};
    const int result = read_clock(CLOCK_REALTIME, &now);
    *out = {now.tv_sec, now.tv_nsec / 1000};
    return result;
}

time_t time(time_t* out) noexcept {
    timespec now{};
    read_clock(CLOCK_REALTIME, &now);
    if (out != nullptr) *out = now.tv_sec;
    return now.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const timespec* until) {
    using Wait = int (*)(pthread_cond_t*, pthread_mutex_t*, const timespec*);
    // dlsym() finds the oldest version of the function, which has a different pthread_cond_t.
    static const auto wait = [] {
        void* const newest = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
        return newest != nullptr ? reinterpret_cast<Wait>(newest)
                                 : next<Wait>("pthread_cond_timedwait");
    }();
    // The condition variable hides its clock, so infer it: no machine has been up for 30 years.
    constexpr time_t longest_uptime = 1'000'000'000;
    const timespec moment = until->tv_sec < longest_uptime ? *until : to_kernel_time(*until);
    return wait(condition, mutex, &moment);
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* until) {
    using Wait = int (*)(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*);
    static const auto wait = next<Wait>("pthread_cond_clockwait");
    const timespec moment = is_wall(clock) ? to_kernel_time(*until) : *until;
    return wait(condition, mutex, clock, &moment);
}

/// Intercepts futexes, on which the locks of Abseil and the standard library wait.
long syscall(long number, ...) noexcept {
    long a[6];
    va_list arguments;
    va_start(arguments, number);
    for (long& one : a) one = va_arg(arguments, long);
    va_end(arguments);
    static const auto call = next<long (*)(long, ...)>("syscall");
    if (number == SYS_futex && (a[1] & FUTEX_CLOCK_REALTIME) != 0 && a[3] != 0) {
        // NOLINTNEXTLINE(performance-no-int-to-ptr): syscall() passes pointers as longs.
        const timespec moment = to_kernel_time(*reinterpret_cast<const timespec*>(a[3]));
        return call(number, a[0], a[1], a[2], &moment, a[4], a[5]);
    }
    return call(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

}  // extern "C"
