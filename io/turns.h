// How long an event loop is busy with one piece of work, while everything else on it waits.
#pragma once
#include <array>
#include <chrono>

namespace io {

struct TurnTime {
    std::chrono::nanoseconds elapsed{0};
    /// Without the time in which the thread was blocked or preempted. Up to 1 ms too much.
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

/// Times one turn of the calling thread's loop, while it exists. It reads the monotonic clock
/// twice; the thread's CPU clock, which takes a system call, about once a millisecond at most.
class TimedTurn {
  public:
    TimedTurn();
    ~TimedTurn();
    TimedTurn(const TimedTurn&) = delete;
    TimedTurn& operator=(const TimedTurn&) = delete;

  private:
    LongestTurn::Time began_;
};

/// Of the calling thread, lately. Turns of less than a millisecond count as 0.
TurnTime longest_turn();

}  // namespace io
