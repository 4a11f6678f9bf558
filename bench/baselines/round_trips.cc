#include "bench/baselines/round_trips.h"

#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

namespace bench {

namespace {

constexpr int64_t warm_up_round_trips = 500;

}  // namespace

std::optional<double> parse_seconds(const char* text) {
    char* end = nullptr;
    const double seconds = std::strtod(text, &end);
    if (*end == '\0' && seconds >= 0.001 && seconds <= 3600) return seconds;
    return std::nullopt;
}

RoundTrips::RoundTrips(double seconds, std::vector<pid_t> processes, Schedule schedule)
    : schedule_(schedule),
      total_(warm_up_round_trips +
             std::llround(std::chrono::duration<double>(seconds) / schedule.interval)),
      processes_(std::move(processes)),
      due_(Clock::now()) {}

void RoundTrips::end() {
    ++completed_;
    if (completed_ > warm_up_round_trips) {
        latency_ns_.add(std::chrono::nanoseconds(Clock::now() - started_).count());
    } else if (completed_ == warm_up_round_trips) {
        after_warm_up_ = read_usage();
        due_ = warm_up_end_ = Clock::now();  // drops the backlog of the startup
    }
    due_ += schedule_.interval;
}

size_t RoundTrips::due_count() const {
    if (!schedule_.is_open_loop || completed_ < warm_up_round_trips) return 1;
    const int64_t due = 1 + (Clock::now() - due_) / schedule_.interval;
    return static_cast<size_t>(std::min(due, total_ - completed_));
}

RoundTrips::Figures RoundTrips::figures() const {
    const std::chrono::duration<double> elapsed = Clock::now() - warm_up_end_;
    Usage used;
    for (const auto& [thread, now] : read_usage()) {
        const auto found = after_warm_up_.find(thread);
        const Usage before = found == after_warm_up_.end() ? Usage{} : found->second;
        used.cpu_ns += now.cpu_ns - before.cpu_ns;
        used.context_switches += now.context_switches - before.context_switches;
    }
    const auto count = static_cast<double>(latency_ns_.count());
    return {.per_second = count / elapsed.count(),
            .cpu_us = static_cast<double>(used.cpu_ns) / 1e3 / count,
            .context_switches = static_cast<double>(used.context_switches) / count,
            .p50_ms = static_cast<double>(latency_ns_.percentile(50)) / 1e6,
            .p99_ms = static_cast<double>(latency_ns_.percentile(99)) / 1e6};
}

RoundTrips::UsageByThread RoundTrips::read_usage() const {
    UsageByThread threads;
    for (const pid_t pid : processes_) {
        const std::filesystem::path tasks = "/proc/" + std::to_string(pid) + "/task";
        for (const auto& task : std::filesystem::directory_iterator(tasks)) {
            std::ifstream schedstat(task.path() / "schedstat");
            Usage usage;
            int64_t waiting_ns = 0;
            if (schedstat >> usage.cpu_ns >> waiting_ns >> usage.context_switches)
                threads[task.path()] = usage;
        }
    }
    return threads;
}

}  // namespace bench
