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

/// Times the turns of the calling thread's loop. It reads the monotonic clock once a turn, and the
/// thread's CPU clock (a system call) about once for each millisecond of work.
class TurnClock {
  public:
    ~TurnClock();

    /// The loop has waited for events, and the next turn begins.
    void resume();
    /// One turn ends, and the next begins.
    void end_turn();
    /// From resume() to the end of the last turn.
    std::chrono::nanoseconds since_resumed() const { return turn_start_ - resumed_at_; }

    /// Makes a system call only if the current turn has lasted that long.
    bool turn_exceeds(std::chrono::nanoseconds cpu) const;

  private:
    void read_cpu();

    LongestTurn::Time resumed_at_;
    LongestTurn::Time turn_start_;
    std::chrono::nanoseconds cpu_{0};  // as last read
    /// How long the thread may have run since then. Waiting for events does not count.
    std::chrono::nanoseconds busy_ = std::chrono::hours(1);
};

/// The calling thread's longest recent turn. Turns under a millisecond count as 0.
TurnTime longest_turn();

/// Whether the calling thread's current turn has used 10 ms of CPU time, so that work which can
/// wait should be left to a later one. Always false outside an event loop.
bool is_turn_used_up();

}  // namespace io
