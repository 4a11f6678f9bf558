#include "common/io/turns.h"

#include <algorithm>
#include <utility>

#include "common/io/process.h"

namespace io {

namespace {

constexpr std::chrono::milliseconds turn_resolution{1};
/// A generous estimate of the CPU time for falling asleep and waking up.
constexpr std::chrono::microseconds wake_up_cpu{30};

thread_local LongestTurn threads_longest_turn;
thread_local const TurnClock* threads_clock = nullptr;

std::chrono::nanoseconds thread_cpu() {
    return std::chrono::duration_cast<std::chrono::nanoseconds>(
        std::chrono::duration<double>(thread_cpu_seconds()));
}

std::chrono::minutes minute_of(LongestTurn::Time time) {
    return std::chrono::floor<std::chrono::minutes>(time.time_since_epoch());
}

TurnTime longer_of(const TurnTime& a, const TurnTime& b) {
    return {std::max(a.elapsed, b.elapsed), std::max(a.cpu, b.cpu)};
}

}  // namespace

void LongestTurn::add(Time now, const TurnTime& turn) {
    const auto number = minute_of(now);
    Minute& minute = minutes_[static_cast<size_t>(number.count()) % minutes_.size()];
    minute = {number, minute.number == number ? longer_of(minute.longest, turn) : turn};
}

TurnTime LongestTurn::at(Time now) const {
    TurnTime longest;
    for (const Minute& minute : minutes_)
        if (minute_of(now) - minute.number <= std::chrono::minutes(1))
            longest = longer_of(longest, minute.longest);
    return longest;
}

TurnClock::~TurnClock() {
    if (threads_clock == this) threads_clock = nullptr;
}

void TurnClock::resume() {
    threads_clock = this;
    resumed_at_ = turn_start_ = std::chrono::steady_clock::now();
    busy_ += wake_up_cpu;
    if (busy_ >= turn_resolution) read_cpu();
}

void TurnClock::end_turn() {
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::nanoseconds elapsed = now - std::exchange(turn_start_, now);
    busy_ += elapsed;
    if (busy_ < turn_resolution) return;
    const auto cpu_before = cpu_;
    read_cpu();
    if (elapsed >= turn_resolution)
        threads_longest_turn.add(now, {elapsed, std::min(elapsed, cpu_ - cpu_before)});
}

void TurnClock::read_cpu() {
    busy_ = {};
    cpu_ = thread_cpu();
}

bool TurnClock::turn_exceeds(std::chrono::nanoseconds cpu) const {
    return std::chrono::steady_clock::now() - turn_start_ > cpu && thread_cpu() - cpu_ > cpu;
}

bool is_turn_used_up() {
    constexpr std::chrono::milliseconds turn_budget{10};
    return threads_clock != nullptr && threads_clock->turn_exceeds(turn_budget);
}

TurnTime longest_turn() { return threads_longest_turn.at(std::chrono::steady_clock::now()); }

}  // namespace io
