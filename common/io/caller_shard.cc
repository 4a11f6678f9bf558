#include "common/io/caller_shard.h"

#include <cerrno>
#include <utility>

#include "common/io/errno_status.h"
#include "common/io/event_loop.h"

namespace io {

namespace {

class LoopOnCaller final : public CallerShard {
  public:
    explicit LoopOnCaller(EventLoop::Descriptors descriptors) : loop_(std::move(descriptors)) {}

    size_t index() const override { return 0; }
    void post(base::Function<void()> work) override { loop_.post(std::move(work)); }
    bool here() const override { return loop_.here(); }
    base::InstantMs now() const override { return monotonic_clock(); }
    std::unique_ptr<Timer> after(std::chrono::milliseconds delay,
                                 base::Function<void()> work) override {
        return loop_.after(delay, std::move(work));
    }
    EventLoop& loop() override { return loop_; }

    void execute(base::Function<void()> work) override {
        bool has_run = false;
        post([&] {
            work();
            has_run = true;
        });
        loop_.run_until([&] { return has_run; });
    }

    bool wait(const base::Function<bool() const>& is_done,
              std::chrono::milliseconds timeout) override {
        if (is_done()) return true;
        bool expired = false;
        std::unique_ptr<Timer> timer;
        execute([&] { timer = after(timeout, [&] { expired = true; }); });
        loop_.run_until([&] { return expired || is_done(); });
        return is_done();
    }

  private:
    EventLoop loop_;
};

}  // namespace

base::Result<std::unique_ptr<CallerShard>> CallerShard::create() {
    EventLoop::Descriptors descriptors;
    if (!descriptors.are_open()) return errno_status(errno, "can't create an event loop");
    return std::make_unique<LoopOnCaller>(std::move(descriptors));
}

}  // namespace io
