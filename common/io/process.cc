#include "common/io/process.h"

#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>

#include "common/io/shard.h"

namespace io {

namespace {

double seconds_of(clockid_t clock) {
    timespec now{};
    // It can't fail for a clock that there is.
    ::clock_gettime(clock, &now);
    return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

uint64_t open_descriptors() {
    std::error_code error;
    const std::filesystem::directory_iterator all("/proc/self/fd", error);
    // One is that of the listing itself.
    return error ? 0 : static_cast<uint64_t>(std::distance(begin(all), end(all))) - 1;
}

/// Seconds from the machine's start to this process's: see /proc/PID/stat in proc(5).
double started_after_boot() {
    std::string all;
    std::getline(std::ifstream("/proc/self/stat"), all);
    // The name before may have blanks of its own. What follows are the fields from the third on.
    std::istringstream fields(all.substr(all.rfind(')') + 1));
    constexpr int start_time = 22;
    std::string field;
    for (int i = 3; i <= start_time; ++i) fields >> field;
    return std::strtod(field.c_str(), nullptr) / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

struct Resident {
    uint64_t bytes = 0;
    uint64_t file_bytes = 0;
};

Resident read_resident() {
    uint64_t size = 0, resident = 0, shared = 0;  // in pages
    std::ifstream("/proc/self/statm") >> size >> resident >> shared;
    const auto page_bytes = static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
    return {resident * page_bytes, shared * page_bytes};
}

}  // namespace

ProcessUse process_use() {
    // Computed once, because monitoring takes each change for a restart.
    static const double started = static_cast<double>(wall_clock()) / 1000 -
                                  (seconds_of(CLOCK_BOOTTIME) - started_after_boot());
    return {.descriptors = open_descriptors(),
            .resident_bytes = read_resident().bytes,
            .cpu_seconds = seconds_of(CLOCK_PROCESS_CPUTIME_ID),
            .started = started};
}

namespace {
std::atomic<bool> short_of_memory = false;
}  // namespace

bool is_short_of_memory() { return short_of_memory.load(std::memory_order_relaxed); }

void set_short_of_memory(bool is_short) { short_of_memory = is_short; }

uint64_t anonymous_bytes() {
    const Resident resident = read_resident();
    return resident.bytes - resident.file_bytes;
}

uint64_t bytes_read() {
    std::string name;
    uint64_t bytes = 0;
    std::ifstream("/proc/self/io") >> name >> bytes;  // "rchar: 123" is the first line
    return bytes;
}

double thread_cpu_seconds() { return seconds_of(CLOCK_THREAD_CPUTIME_ID); }

}  // namespace io
