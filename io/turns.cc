#include "io/turns.h"

#include <algorithm>

#include "io/process.h"

namespace io {

namespace {

constexpr std::chrono::milliseconds turn_resolution{1};

struct ThreadTurns {
    LongestTurn longest;
    LongestTurn::Time cpu_read_at;
    std::chrono::nanoseconds cpu{0};  // the value at cpu_read_at

    void read_cpu(LongestTurn::Time now) {
        cpu_read_at = now;
        cpu = std::chrono::duration_cast<std::chrono::nanoseconds>(
            std::chrono::duration<double>(thread_cpu_seconds()));
    }
};
thread_local ThreadTurns thread_turns;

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

TimedTurn::TimedTurn() : start_(std::chrono::steady_clock::now()) {
    if (start_ - thread_turns.cpu_read_at >= turn_resolution) thread_turns.read_cpu(start_);
}

TimedTurn::~TimedTurn() {
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::nanoseconds elapsed = now - start_;
    if (elapsed < turn_resolution) return;
    const auto cpu_before = thread_turns.cpu;
    thread_turns.read_cpu(now);
    thread_turns.longest.add(now, {elapsed, std::min(elapsed, thread_turns.cpu - cpu_before)});
}

TurnTime longest_turn() { return thread_turns.longest.at(std::chrono::steady_clock::now()); }

}  // namespace io
