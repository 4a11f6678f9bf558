#include "tests/cluster_sim/process.h"

#include <pthread.h>

#include "common/base/check.h"

namespace cluster_sim {

/// So many threads that take their tasks from one queue.
class Process::Threads {
  public:
    Threads(Process& process, size_t count) : process_(process), idle_(count) {}

    Process& process() { return process_; }
    void post(base::Function<void()> task) {
        if (process_.killed_) return;
        tasks_.push_back(std::move(task));
        if (idle_ == 0) return;
        --idle_;
        process_.after(0, [this] { start_fiber([this] { work(); }); });
    }

  private:
    void work() {
        running_ = this;
        while (!tasks_.empty() && !process_.killed_) {
            auto task = std::move(tasks_.front());
            tasks_.pop_front();
            task();
        }
        running_ = nullptr;
        ++idle_;
    }

    Process& process_;
    size_t idle_;
    std::deque<base::Function<void()>> tasks_;
};

class Process::Loop final : public io::Shard {
  public:
    explicit Loop(Process& process) : process_(process), thread_(process, 1) {}

    size_t index() const override { return 0; }
    void post(base::Function<void()> work) override { thread_.post(std::move(work)); }
    /// A killed process is taken apart from outside.
    bool here() const override { return running_ == &thread_ || process_.killed_; }
    InstantMs now() const override { return io::monotonic_clock(); }
    std::unique_ptr<io::Timer> after(std::chrono::milliseconds delay,
                                     base::Function<void()> work) override {
        auto timer = std::make_unique<Timer>();
        timer->work = std::make_shared<base::Function<void()>>(std::move(work));
        process_.after(delay.count(), [this, weak = std::weak_ptr(timer->work)] {
            if (weak.expired()) return;
            post([weak] {
                if (const auto due = weak.lock()) std::exchange(*due, nullptr)();
            });
        });
        return timer;
    }
    io::EventLoop& loop() override {
        CHECK(false) << "a simulated shard has no sockets";
        std::abort();
    }

  private:
    struct Timer final : io::Timer {
        std::shared_ptr<base::Function<void()>> work;
    };

    Process& process_;
    Threads thread_;
};

class Process::LoopAndPool final : public io::Shards {
  public:
    LoopAndPool(Process& process, size_t pool_size) : loop_(process), pool_(process, pool_size) {}

    size_t count() const override { return 1; }
    io::Shard& at(size_t) override { return loop_; }
    void block(base::Function<void()> work) override { pool_.post(std::move(work)); }
    void stop() override {}

  private:
    Loop loop_;
    Threads pool_;
};

std::unique_ptr<io::Shards> Process::start_threads(size_t pool_size) {
    return std::make_unique<LoopAndPool>(*this, pool_size);
}

void Process::after(InstantMs delay_ms, base::Function<void()> then) {
    world_.after(delay_ms, [this, alive = alive_, then = std::move(then)]() mutable {
        if (!*alive) return;
        if (paused_) held_.push_back(std::move(then));
        else then();
    });
}

void Process::sleep(InstantMs ms) {
    if (!killed_ && current_fiber() != nullptr) suspend(ms);
}

void Process::wait_for_mutex() {
    constexpr InstantMs poll_ms = 10;
    CHECK(running_ != nullptr) << "only a simulated thread can wait for a mutex";
    running_->process().suspend(poll_ms);
}

void Process::suspend(InstantMs ms) {
    sleepers_[++sleeps_] = current_fiber();
    after(ms, [this, key = sleeps_] { resume_fiber(sleepers_.extract(key).mapped()); });
    Threads* self = std::exchange(running_, nullptr);
    suspend_fiber();
    running_ = self;
}

void Process::set_paused(bool paused) {
    paused_ = paused;
    if (paused) return;
    for (auto& then : std::exchange(held_, {})) after(0, std::move(then));
}

void Process::kill() {
    killed_ = true;
    *alive_ = false;
    held_.clear();
    while (!sleepers_.empty()) resume_fiber(sleepers_.extract(sleepers_.begin()).mapped());
}

}  // namespace cluster_sim

/// Replaces glibc's function, which would block the program's only real thread for ever when a
/// simulated thread sleeps while it holds the mutex.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved.
extern "C" int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
    while (pthread_mutex_trylock(mutex) != 0) cluster_sim::Process::wait_for_mutex();
    return 0;
}
