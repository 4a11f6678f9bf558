// Preloaded into a broker's process (LD_PRELOAD), this library extends one sleep for as long as a
// test needs, so that the test does not race against a short time window.
//
// SLEEP_SHIM_DIR names a directory. If a file there is named after the length of a sleep, such as
// `150ms`, the sleeping thread renames it to `held`, and wakes up only after `held` is removed.
#include <dlfcn.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>

extern "C" int nanosleep(const timespec* duration, timespec* remaining) {
    using Sleep = int (*)(const timespec*, timespec*);
    static const auto real_sleep = reinterpret_cast<Sleep>(dlsym(RTLD_NEXT, "nanosleep"));
    if (const char* const directory = std::getenv("SLEEP_SHIM_DIR")) {
        const auto ms = duration->tv_sec * 1000 + duration->tv_nsec / 1'000'000;
        const std::string armed = std::string(directory) + "/" + std::to_string(ms) + "ms";
        const std::string held = std::string(directory) + "/held";
        constexpr timespec poll_interval{.tv_sec = 0, .tv_nsec = 5'000'000};
        if (std::rename(armed.c_str(), held.c_str()) == 0)
            while (access(held.c_str(), F_OK) == 0) real_sleep(&poll_interval, nullptr);
    }
    return real_sleep(duration, remaining);
}
