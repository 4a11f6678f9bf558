#include "broker/link/sync/task.h"

#include <algorithm>
#include <utility>

namespace broker::linking {

namespace {

constexpr std::chrono::milliseconds kSyncRetryPause{1000};

struct AsyncLoop : std::enable_shared_from_this<AsyncLoop> {
    size_t count = 0;
    std::function<void(size_t, Continuation)> step;
    Continuation done;
    size_t started = 0;
    size_t finished = 0;

    void start_step() {
        step(started++, [self = shared_from_this()] {
            if (++self->finished == self->count) self->done();
            else if (self->started < self->count) self->start_step();
        });
    }
};

}  // namespace

void SyncTask::run_now(Continuation done) {
    waiting_.push_back(std::move(done));
    if (!running_) start();
}

void SyncTask::start() {
    running_ = true;
    timer_.reset();
    run_([this, served = std::exchange(waiting_, {})](bool succeeded) mutable {
        // These read the outcome before the next run can change it.
        for (Continuation& done : served) done();
        running_ = false;
        if (!waiting_.empty()) return start();
        timer_ = shard_.after(succeeded ? interval_ : std::min(interval_, kSyncRetryPause),
                              [this] { start(); });
    });
}

void for_each_async(size_t count, size_t width, std::function<void(size_t, Continuation)> step,
                    Continuation done) {
    if (count == 0) return done();
    const auto loop = std::make_shared<AsyncLoop>();
    loop->count = count;
    loop->step = std::move(step);
    loop->done = std::move(done);
    while (loop->started < std::min(count, width)) loop->start_step();
}

}  // namespace broker::linking
