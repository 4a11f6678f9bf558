// Measures turns: how long an event loop runs one task while its other tasks wait.
#pragma once
#include <array>
#include <chrono>

namespace io {

struct TurnTime {
    std::chrono::nanoseconds elapsed{0};
    /// Excludes time in which the thread was blocked or preempted. May be up to 1 ms too high.
    std::chrono::nanoseconds cpu{0};
};

/// The maxima of the current minute and of the one before, so that a scrape every minute misses
/// none.
class LongestTurn {
  public:
    using Time = std::chrono::steady_clock::time_point;

    void add(Time now, const TurnTime&);
    TurnTime at(Time now) const;

  private:
    struct Minute {
        std::chrono::minutes number{0};
        TurnTime longest;
    };
    std::array<Minute, 2> minutes_;
};

/// Times one turn of the calling thread's loop, from construction to destruction. It reads the
/// monotonic clock twice, and the thread's CPU clock (a system call) at most about once a
/// millisecond.
class TimedTurn {
  public:
    TimedTurn();
    ~TimedTurn();
    TimedTurn(const TimedTurn&) = delete;
    TimedTurn& operator=(const TimedTurn&) = delete;

  private:
    LongestTurn::Time start_;
};

/// The calling thread's longest recent turn. Turns under a millisecond count as 0.
TurnTime longest_turn();

}  // namespace io
