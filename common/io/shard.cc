#include "common/io/shard.h"

#include <pthread.h>

#include <csignal>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "common/base/check.h"
#include "common/base/latch.h"
#include "common/io/event_loop.h"
#include "common/io/priority.h"
#include "common/io/thread_pool.h"

namespace io {

namespace {

thread_local const Shard* current_shard = nullptr;

/// Blocks all signals while it lives, for threads made meanwhile to inherit: signals are for the
/// main thread, and a SIGPIPE of sendfile must not end the process.
class SignalsBlocked {
  public:
    SignalsBlocked() {
        sigset_t all;
        sigfillset(&all);
        pthread_sigmask(SIG_BLOCK, &all, &before_);
    }
    ~SignalsBlocked() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

  private:
    sigset_t before_;
};

class ThreadShard : public Shard {
  public:
    explicit ThreadShard(size_t index) : index_(index), thread_([this] { run_loop(); }) {}

    size_t index() const override { return index_; }
    void post(base::Function<void()> work) override { loop_.post(std::move(work)); }
    bool here() const override { return current_shard == this; }
    base::InstantMs now() const override { return monotonic_clock(); }
    std::unique_ptr<Timer> after(std::chrono::milliseconds delay,
                                 base::Function<void()> work) override {
        return loop_.after(delay, std::move(work));
    }
    EventLoop& loop() override { return loop_; }

    void end() {
        post([this] { loop_.stop(); });
        thread_.join();
    }

  private:
    void run_loop() {
        current_shard = this;
        pthread_setname_np(pthread_self(), ("shard-" + std::to_string(index_)).c_str());
        loop_.run();
    }

    size_t index_;
    EventLoop loop_;
    std::thread thread_;  // last: it uses the others
};

class ThreadShards : public Shards {
  public:
    ThreadShards(size_t shards, size_t blocking) : pool_(blocking) {
        for (size_t i = 0; i < shards; ++i) shards_.push_back(std::make_unique<ThreadShard>(i));
    }
    ~ThreadShards() override {
        stop();
        // What was not run may own sockets and timers of any shard: it goes while all still exist.
        for (auto& shard : shards_) shard->loop().abandon();
    }

    size_t count() const override { return shards_.size(); }
    Shard& at(size_t index) override { return *shards_.at(index); }
    void block(base::Function<void()> work) override { pool_.post(std::move(work)); }
    void background(base::Function<void()> work) override {
        const std::lock_guard lock(background_mutex_);
        if (!background_ && !background_joined_) start_background();
        if (background_) background_->post(std::move(work));
    }

    void stop() override {
        CHECK(current_shard == nullptr) << "stop() called on a shard";
        if (std::exchange(stopped_, true)) return;
        // What is posted already may need the pool, and what the pool does may end with a post.
        base::Latch reached(static_cast<ptrdiff_t>(shards_.size()));
        for (auto& shard : shards_) shard->post([&reached] { reached.count_down(); });
        reached.wait();
        join_background();
        pool_.join();
        for (auto& shard : shards_) shard->end();
    }

  private:
    /// Most owners never need this thread.
    void start_background() {
        const SignalsBlocked signals_blocked;
        background_.emplace(1).post(lower_thread_priority);
    }
    void join_background() {
        {
            const std::lock_guard lock(background_mutex_);
            background_joined_ = true;
        }
        if (background_) background_->join();
    }

    std::vector<std::unique_ptr<ThreadShard>> shards_;
    ThreadPool pool_;
    std::mutex background_mutex_;
    std::optional<ThreadPool> background_;
    bool background_joined_ = false;
    bool stopped_ = false;
};

}  // namespace

std::unique_ptr<Shards> Shards::start(size_t shards, size_t blocking) {
    CHECK(shards > 0);
    SignalsBlocked signals_blocked;
    return std::make_unique<ThreadShards>(shards, blocking);
}

base::TimestampMs wall_clock() {
    auto now = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

base::InstantMs monotonic_clock() {
    auto now = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

}  // namespace io
