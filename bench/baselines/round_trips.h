#pragma once
#include <sys/types.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/base/histogram.h"

namespace bench {

/// A batch of one 1 KiB record with its headers, and its acknowledgement.
inline constexpr size_t batch_bytes = 1100;
inline constexpr size_t ack_bytes = 60;

/// Parses the duration of a measurement: from a millisecond to an hour.
std::optional<double> parse_seconds(const char* text);

struct Schedule {
    std::chrono::milliseconds interval{1};
    /// Latency counts from when a round trip was due. Otherwise it counts from begin(), and a
    /// backlog shows as a lower rate.
    bool is_open_loop = false;
};

/// Schedules round trips, one at a time, and measures them after a warm-up.
class RoundTrips {
  public:
    using Clock = std::chrono::steady_clock;

    struct Figures {
        double per_second;
        /// Per round trip, summed over the processes.
        double cpu_us;
        double context_switches;
        double p50_ms;
        double p99_ms;
    };

    /// `processes` are those whose CPU time and context switches count.
    RoundTrips(double seconds, std::vector<pid_t> processes, Schedule = {});

    bool done() const { return completed_ == total_; }
    /// When the next round trip should begin.
    Clock::time_point due() const { return due_; }
    void begin() { started_ = schedule_.is_open_loop ? due_ : Clock::now(); }
    void end();

    /// Runs all round trips on this thread.
    template <class RoundTrip>
    void run(RoundTrip round_trip) {
        run_joined(1, [&](size_t) { round_trip(); });
    }
    /// In an open loop one round trip stands for all that are due, up to `max_count`.
    template <class RoundTrip>
    void run_joined(size_t max_count, RoundTrip round_trip) {
        while (!done()) {
            std::this_thread::sleep_until(due_);
            const size_t count = std::min(max_count, due_count());
            begin();
            round_trip(count);
            end();
            for (size_t i = 1; i < count; ++i) {
                begin();
                end();
            }
        }
    }

    /// Call as soon as done(), while the processes still run.
    Figures figures() const;

  private:
    struct Usage {
        int64_t cpu_ns = 0;
        int64_t context_switches = 0;
    };
    using UsageByThread = std::map<std::string, Usage>;

    size_t due_count() const;
    UsageByThread read_usage() const;

    const Schedule schedule_;
    const int64_t total_;  // includes the warm-up
    const std::vector<pid_t> processes_;
    int64_t completed_ = 0;
    Clock::time_point due_;
    Clock::time_point started_;
    Clock::time_point warm_up_end_;
    UsageByThread after_warm_up_;
    base::Histogram latency_ns_;
};

}  // namespace bench
