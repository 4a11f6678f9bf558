#include "common/io/event_loop.h"

#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <cerrno>
#include <thread>
#include <utility>

#include "common/base/check.h"
#include "common/io/errno_status.h"

namespace io {

namespace {

/// For so long after a poll, tasks that other tasks have posted run without another poll. Work that
/// proceeds in steps therefore delays sockets and timers by at most this and one step.
constexpr std::chrono::microseconds max_time_without_poll{200};
/// The memory of a longer queue is released after the burst.
constexpr size_t max_retained_tasks = 4096;

/// Longer delays would overflow the clock.
constexpr std::chrono::milliseconds max_timer_delay = std::chrono::years(100);

constexpr uint32_t failure_events = EPOLLERR | EPOLLHUP;
constexpr uint32_t exceptional_events = failure_events | EPOLLRDHUP | EPOLLPRI;

thread_local const EventLoop* current_loop = nullptr;

}  // namespace

class EventLoop::Alarm final : public Timer {
  public:
    Alarm(EventLoop& loop, Clock::time_point deadline, Task task)
        : loop_(loop), task_(std::move(task)) {
        const std::scoped_lock lock(loop_.mutex_);
        place_ = loop_.alarms_.emplace(deadline, this);
    }
    ~Alarm() override {
        const std::scoped_lock lock(loop_.mutex_);
        if (place_ != loop_.alarms_.end()) loop_.alarms_.erase(place_);
    }

    /// Requires the loop's mutex.
    Task expire() {
        loop_.alarms_.erase(std::exchange(place_, loop_.alarms_.end()));
        return std::exchange(task_, nullptr);
    }

  private:
    EventLoop& loop_;
    Task task_;
    decltype(alarms_)::iterator place_;
};

EventLoop::Descriptors::Descriptors()
    : epoll(::epoll_create1(EPOLL_CLOEXEC)),
      wake_up(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      timer(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)) {}

EventLoop::EventLoop(Descriptors descriptors)
    : epoll_(std::move(descriptors.epoll)),
      wake_up_(std::move(descriptors.wake_up)),
      timer_(std::move(descriptors.timer)) {
    CHECK(epoll_.is_open() && wake_up_.is_open() && timer_.is_open())
        << errno_status(errno, "creating an event loop");
    // Edge-triggered, so that neither has to be read.
    const auto add = [this](const Descriptor& descriptor, void* tag) {
        epoll_event event{.events = EPOLLIN | EPOLLET, .data = {.ptr = tag}};
        CHECK(::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, descriptor.get(), &event) == 0)
            << errno_status(errno, "creating an event loop");
    };
    add(wake_up_, nullptr);
    add(timer_, this);
}

EventLoop::~EventLoop() {
    abandon();
    while (wakers_ > 0) std::this_thread::yield();
}

bool EventLoop::here() const { return current_loop == this; }

void EventLoop::post(Task task) {
    {
        const std::scoped_lock lock(mutex_);
        posted_.push_back(std::move(task));
        if (!sleeping_ || !sleeping_.exchange(false)) return;
        ++wakers_;
    }
    // Outside the mutex: the woken thread often preempts this one, and needs the mutex at once.
    ::eventfd_write(wake_up_.get(), 1);
    --wakers_;
}

std::unique_ptr<Timer> EventLoop::at(Clock::time_point deadline, Task task) {
    CHECK(here()) << "a timer set from outside its shard";
    return std::make_unique<Alarm>(*this, deadline, std::move(task));
}

std::unique_ptr<Timer> EventLoop::after(std::chrono::milliseconds delay, Task task) {
    return at(Clock::now() + std::clamp(delay, {}, max_timer_delay), std::move(task));
}

void EventLoop::run() {
    current_loop = this;
    while (!stopped_) run_once();
    current_loop = nullptr;
}

void EventLoop::run_until(base::Function<bool()> is_done) {
    const EventLoop* const outer = std::exchange(current_loop, this);
    stopped_ = false;
    while (!is_done()) run_once();
    stopped_ = true;
    current_loop = outer;
}

void EventLoop::run_once() {
    ready_ = poll();
    turns_.resume();
    for (epoll_event& event : ready_) dispatch(event);
    ready_ = {};
    run_posted();
}

/// Blocks unless a task is posted.
std::span<epoll_event> EventLoop::poll() {
    auto deadline = Clock::time_point::max();
    bool is_idle = false;
    {
        const std::scoped_lock lock(mutex_);
        sleeping_ = is_idle = posted_.empty();
        if (!alarms_.empty()) deadline = alarms_.begin()->first;
    }
    // A timeout of epoll_wait would start and cancel a kernel timer for every wait.
    if (deadline < armed_for_) arm_timer(deadline);
    const int count = ::epoll_wait(epoll_.get(), events_.data(), static_cast<int>(events_.size()),
                                   is_idle ? -1 : 0);
    CHECK(count >= 0 || errno == EINTR) << errno_status(errno, "epoll_wait");
    sleeping_ = false;
    return std::span(events_).first(static_cast<size_t>(std::max(count, 0)));
}

void EventLoop::arm_timer(Clock::time_point deadline) {
    using namespace std::chrono_literals;
    armed_for_ = deadline;
    const auto delay = std::max(deadline - Clock::now(), 1ns);  // zero would disarm it
    const itimerspec setting{.it_value = {.tv_sec = delay / 1s, .tv_nsec = (delay % 1s).count()}};
    CHECK(::timerfd_settime(timer_.get(), 0, &setting, nullptr) == 0)
        << errno_status(errno, "timerfd_settime");
}

/// A callback may stop any watch, which clears the pointer in its event.
void EventLoop::dispatch(epoll_event& event) {
    if (event.data.ptr == nullptr) return;
    if (event.data.ptr == this) return run_timers();
    Watch& watch = *static_cast<Watch*>(event.data.ptr);
    if ((event.events & exceptional_events) != 0) watch.exceptional_ = true;
    if ((event.events & (EPOLLIN | exceptional_events)) != 0) {
        watch.readable_ = true;
        if (watch.on_readable_) run_turn(watch.on_readable_);
    }
    if (event.data.ptr == nullptr || (event.events & (EPOLLOUT | failure_events)) == 0) return;
    if (watch.on_writable_) run_turn(watch.on_writable_);
}

void EventLoop::run_timers() {
    armed_for_ = Clock::time_point::max();
    for (const auto now = Clock::now();;) {
        std::unique_lock lock(mutex_);
        if (alarms_.empty() || alarms_.begin()->first > now) return;
        Task task = alarms_.begin()->second->expire();
        lock.unlock();
        run_turn(task);
    }
}

void EventLoop::run_posted() {
    for (bool is_first = true;; is_first = false) {
        {
            const std::scoped_lock lock(mutex_);
            if (posted_.empty()) return;
            if (!is_first && turns_.since_resumed() > max_time_without_poll) return;
            running_.swap(posted_);
        }
        for (Task& task : running_) {
            run_turn(task);
            if (stopped_) return;
        }
        running_.clear();
        if (running_.capacity() > max_retained_tasks) running_.shrink_to_fit();
    }
}

/// Empties `task` first, as it may replace or destroy itself.
void EventLoop::run_turn(Task& task) {
    // Destroying what it holds is part of the turn.
    std::exchange(task, nullptr)();
    turns_.end_turn();
}

void EventLoop::abandon() {
    stopped_ = true;
    running_.clear();
    // Destroying a task may post another, or stop a watch.
    for (;;) {
        std::vector<Task> tasks;
        const std::scoped_lock lock(mutex_);
        tasks.swap(posted_);
        for (Watch* watch : watches_)
            for (Task* callback : {&watch->on_readable_, &watch->on_writable_})
                if (*callback) tasks.push_back(std::exchange(*callback, nullptr));
        if (tasks.empty()) return;
    }
}

base::Status Watch::start(int descriptor) {
    CHECK(!is_started());
    descriptor_ = descriptor;
    readable_ = exceptional_ = false;
    if (control(EPOLL_CTL_ADD, 0) != 0) {
        descriptor_ = -1;
        return errno_status(errno, "epoll_ctl");
    }
    const std::scoped_lock lock(loop_.mutex_);
    loop_.watches_.insert(this);
    return base::ok();
}

void Watch::stop() {
    unregister();
    if (on_readable_) loop_.post(std::exchange(on_readable_, nullptr));
    if (on_writable_) loop_.post(std::exchange(on_writable_, nullptr));
}

void Watch::when_readable(EventLoop::Task callback) {
    CHECK(!on_readable_);
    if (readable_ || !is_started()) loop_.post(std::move(callback));
    else on_readable_ = std::move(callback);
}

void Watch::when_writable(EventLoop::Task callback) {
    CHECK(!on_writable_);
    // The change also reports a descriptor that is writable already.
    if (is_started() && control(EPOLL_CTL_MOD, EPOLLOUT) == 0) on_writable_ = std::move(callback);
    else loop_.post(std::move(callback));
}

int Watch::control(int operation, uint32_t more_events) {
    epoll_event event{.events = EPOLLET | EPOLLIN | exceptional_events | more_events,
                      .data = {.ptr = this}};
    return ::epoll_ctl(loop_.epoll_.get(), operation, descriptor_, &event);
}

void Watch::unregister() {
    if (!is_started()) return;
    CHECK(loop_.here() || loop_.stopped_) << "a descriptor closed from outside its shard";
    // Closing would not remove it while a forked child has a copy.
    control(EPOLL_CTL_DEL, 0);
    descriptor_ = -1;
    if (loop_.here())
        for (epoll_event& event : loop_.ready_)
            if (event.data.ptr == this) event.data.ptr = nullptr;
    const std::scoped_lock lock(loop_.mutex_);
    loop_.watches_.erase(this);
}

}  // namespace io
