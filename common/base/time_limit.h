#pragma once
#include <cstdint>
#include <functional>
#include <utility>

namespace base {

/// The time that one request may take, by a clock that the caller provides. Long work calls
/// allows() as it proceeds, and gives up once that returns false.
class TimeLimit {
  public:
    /// Returns seconds. The thread's CPU time makes the limit independent of the machine's load.
    using Clock = std::function<double()>;

    /// No limit.
    TimeLimit() = default;
    /// Starts now. With a null clock there is no limit.
    TimeLimit(Clock clock, double seconds)
        : clock_(std::move(clock)), start_(clock_ ? clock_() : 0), seconds_(seconds) {}

    /// Call before `steps` of work, each of up to a few microseconds. Reading the clock is a system
    /// call, so it is done only once in many steps.
    [[nodiscard]] bool allows(uint64_t steps) {
        unchecked_steps_ += steps;
        return unchecked_steps_ < kStepsPerReading ? !exceeded_ : allows_long_work();
    }
    /// Always reads the clock.
    [[nodiscard]] bool allows_long_work() {
        unchecked_steps_ = 0;
        if (clock_ && !exceeded_) exceeded_ = clock_() - start_ > seconds_;
        return !exceeded_;
    }
    /// Whether one of these has returned false, so that some work was not done. It stays true.
    bool exceeded() const { return exceeded_; }

    double seconds() const { return seconds_; }
    void set_seconds(double seconds) { seconds_ = seconds; }

  private:
    static constexpr uint64_t kStepsPerReading = 1024;

    Clock clock_;
    double start_ = 0;
    double seconds_ = 0;
    uint64_t unchecked_steps_ = 0;
    bool exceeded_ = false;
};

}  // namespace base
