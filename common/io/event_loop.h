// A shard's event loop, on epoll. For common/io/ itself; other folders use Shard.
#pragma once
#include <sys/epoll.h>

#include <array>
#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <vector>

#include "common/base/function.h"
#include "common/base/status.h"
#include "common/io/descriptor.h"
#include "common/io/shard.h"
#include "common/io/turns.h"

namespace io {

class Watch;

/// Runs posted tasks, timers and the callbacks of descriptors on one thread, each as a timed turn.
/// A wake-up that only handles one message costs one epoll_wait, and no other system call.
class EventLoop {
  public:
    using Clock = std::chrono::steady_clock;
    using Task = base::Function<void()>;

    /// The descriptors that a loop needs.
    struct Descriptors {
        Descriptors();
        /// If not, errno has the reason.
        bool are_open() const { return epoll.is_open() && wake_up.is_open() && timer.is_open(); }

        Descriptor epoll;
        Descriptor wake_up;
        Descriptor timer;
    };

    EventLoop() : EventLoop(Descriptors()) {}
    /// Requires are_open().
    explicit EventLoop(Descriptors);
    ~EventLoop();

    /// Runs on the calling thread until a task calls stop().
    void run();
    void stop() { stopped_ = true; }
    /// Runs on the calling thread until `is_done` holds. Until the next call, the loop is stopped.
    void run_until(base::Function<bool()> is_done);
    /// Whether the caller is inside run() or run_until().
    bool here() const;

    /// From any thread. Tasks run in the order of their posts, and after the callbacks of all
    /// descriptors that were ready together, so that one task can send what those have produced.
    void post(Task);
    /// Runs the task at the deadline, unless the timer is destroyed first. On the loop's thread.
    [[nodiscard]] std::unique_ptr<Timer> at(Clock::time_point deadline, Task);
    [[nodiscard]] std::unique_ptr<Timer> after(std::chrono::milliseconds delay, Task);

    /// Destroys the tasks and callbacks that have not run. Not while run() does.
    void abandon();

  private:
    friend class Watch;
    class Alarm;

    void run_once();
    std::span<epoll_event> poll();
    void arm_timer(Clock::time_point deadline);
    void dispatch(epoll_event&);
    void run_timers();
    void run_posted();
    void run_turn(Task&);

    const Descriptor epoll_;
    const Descriptor wake_up_;  // an eventfd
    const Descriptor timer_;    // a timerfd

    std::mutex mutex_;  // guards the next three
    std::vector<Task> posted_;
    std::multimap<Clock::time_point, Alarm*> alarms_;
    std::set<Watch*> watches_;

    /// Set under the mutex when nothing is posted. The post that clears it wakes the loop.
    std::atomic<bool> sleeping_ = false;
    /// Posts that have yet to write to `wake_up_`. The destructor waits for them.
    std::atomic<int> wakers_ = 0;
    std::atomic<bool> stopped_ = false;

    TurnClock turns_;
    Clock::time_point armed_for_ = Clock::time_point::max();
    std::vector<Task> running_;
    std::span<epoll_event> ready_;  // the part of `events_` being dispatched
    std::array<epoll_event, 128> events_{};
};

/// Waits for a descriptor that it does not own. Except for start(), it is used on the loop's
/// thread, or after the loop has stopped. A callback runs once, never inside the call that set it.
class Watch {
  public:
    explicit Watch(EventLoop& loop) : loop_(loop) {}
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;
    ~Watch() { unregister(); }

    /// The descriptor must stay open until stop() or the destructor. From any thread.
    base::Status start(int descriptor);
    /// Posts the callbacks that wait.
    void stop();
    bool is_started() const { return descriptor_ >= 0; }

    /// Calls back once input has arrived since the last set_drained(), or the watch is stopped.
    void when_readable(EventLoop::Task);
    void when_writable(EventLoop::Task);

    /// Reports that a read has left no input.
    void set_drained() { readable_ = false; }
    /// Whether a TCP read that did not fill its buffer has left no input. That does not hold once
    /// there is an end of stream, an error or urgent data, before each of which a read stops.
    bool short_read_drains() const { return !exceptional_; }

  private:
    friend class EventLoop;

    int control(int operation, uint32_t more_events);
    void unregister();

    EventLoop& loop_;
    int descriptor_ = -1;
    bool readable_ = false;
    bool exceptional_ = false;
    EventLoop::Task on_readable_;
    EventLoop::Task on_writable_;
};

}  // namespace io
