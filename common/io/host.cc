#include "common/io/host.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <thread>

namespace io {

namespace {

namespace fs = std::filesystem;

/// Of one group. Version 2 has "max 100000" or "150000 100000" in one file, version 1 has two
/// files, and -1 for no limit. Both are microseconds.
std::optional<double> cpu_limit_of(const fs::path& group, bool unified) {
    double quota = -1, period = 0;
    if (unified) {
        std::ifstream(group / "cpu.max") >> quota >> period;  // "max" is no number
    } else {
        std::ifstream(group / "cpu.cfs_quota_us") >> quota;
        std::ifstream(group / "cpu.cfs_period_us") >> period;
    }
    if (quota <= 0 || period <= 0) return std::nullopt;
    return quota / period;
}

/// Without a limit, version 2 has "max", and version 1 a number near 2^63.
std::optional<uint64_t> memory_limit_of(const fs::path& group, bool unified) {
    constexpr uint64_t unlimited = uint64_t{1} << 60;
    uint64_t bytes = 0;
    std::ifstream(group / (unified ? "memory.max" : "memory.limit_in_bytes")) >> bytes;
    if (bytes == 0 || bytes >= unlimited) return std::nullopt;
    return bytes;
}

/// The lowest limit of one controller among the control groups of this process.
template <class T>
std::optional<T> lowest_limit(const std::string& root, const std::string& controller,
                              std::optional<T> (*limit_of)(const fs::path&, bool unified)) {
    std::optional<T> least;
    std::ifstream groups(fs::path(root) / "proc/self/cgroup");
    // "0::/PATH" of version 2, "4:cpu,cpuacct:/PATH" of version 1.
    for (std::string line; std::getline(groups, line);) {
        const size_t names = line.find(':') + 1, path = line.find(':', names) + 1;
        if (names == 0 || path == 0) continue;
        const std::string controllers = "," + line.substr(names, path - names - 1) + ",";
        const bool unified = controllers == ",,";
        if (!unified && controllers.find("," + controller + ",") == std::string::npos) continue;
        const fs::path mount = fs::path(root) / "sys/fs/cgroup" / (unified ? "" : controller);
        // Each group above limits it too. In a container the path may be that of the machine, where
        // only the last one, the mount itself, is to be found.
        for (fs::path group = fs::path(line.substr(path)).relative_path();;
             group = group.parent_path()) {
            if (const auto limit = limit_of(mount / group, unified))
                least = std::min(*limit, least.value_or(*limit));
            if (group.empty()) break;
        }
    }
    return least;
}

}  // namespace

std::string boot_id() {
    std::string id;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
    return id;
}

std::string host_name() {
    std::array<char, 256> name{};
    if (::gethostname(name.data(), name.size() - 1) != 0 || name[0] == '\0') return "localhost";
    return name.data();
}

std::string host_port(const std::string& host, uint16_t port) {
    const bool v6 = host.find(':') != std::string::npos;
    return (v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::string host_of(const std::string& host_port) {
    std::string host = host_port.substr(0, host_port.rfind(':'));
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return host;
}

std::optional<uint16_t> port_of(const std::string& host_port) {
    const char* const end = host_port.data() + host_port.size();
    uint16_t port = 0;
    const auto parsed = std::from_chars(host_port.data() + (host_port.rfind(':') + 1), end, port);
    if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
    return port;
}

std::optional<double> cpu_limit(const std::string& root) {
    return lowest_limit(root, "cpu", cpu_limit_of);
}

std::optional<uint64_t> memory_limit(const std::string& root) {
    return lowest_limit(root, "memory", memory_limit_of);
}

unsigned usable_cores() {
    // Of the main thread. The call fails on a machine with more processors than the set holds.
    cpu_set_t allowed;
    const unsigned cores = ::sched_getaffinity(::getpid(), sizeof allowed, &allowed) == 0
                               ? static_cast<unsigned>(CPU_COUNT(&allowed))
                               : std::max(1u, std::thread::hardware_concurrency());
    const double limit = std::ceil(cpu_limit().value_or(cores));
    return limit < cores ? std::max(1u, static_cast<unsigned>(limit)) : cores;
}

}  // namespace io
