#include "common/io/event_loop.h"

#include <gmock/gmock.h>
#include <sys/eventfd.h>

#include <array>
#include <optional>
#include <string>

#include "common/base/latch.h"
#include "common/io/run_on.h"

namespace io {
namespace {

class EventLoopTest : public testing::Test {
  protected:
    ~EventLoopTest() override { shards->stop(); }

    static Descriptor event(bool is_readable) {
        return Descriptor(::eventfd(is_readable ? 1 : 0, EFD_CLOEXEC | EFD_NONBLOCK));
    }

    std::unique_ptr<Shards> shards = Shards::start(1, 0);
    Shard& shard = shards->at(0);
    const std::array<Descriptor, 2> readable{event(true), event(true)};
    std::array<std::optional<Watch>, 2> watches;
};

TEST_F(EventLoopTest, PostsRunAfterAllDescriptorsThatWereReady) {
    std::string order;
    base::Latch done(2);
    shard.post([&] {
        for (size_t i = 0; i < watches.size(); ++i) {
            ASSERT_TRUE(watches[i].emplace(shard.loop()).start(readable[i].get()).ok());
            watches[i]->when_readable([&] {
                order += 'r';
                shard.post([&] {
                    order += 'p';
                    done.count_down();
                });
            });
        }
    });
    done.wait();
    shards->stop();
    EXPECT_EQ(order, "rrpp");
}

TEST_F(EventLoopTest, ACallbackMayDestroyWatchesThatAreReadyToo) {
    int calls = 0;
    base::Latch called(1);
    shard.post([&] {
        for (size_t i = 0; i < watches.size(); ++i) {
            ASSERT_TRUE(watches[i].emplace(shard.loop()).start(readable[i].get()).ok());
            const auto destroy_all = [&] {
                for (auto& watch : watches) watch.reset();
                if (++calls == 1) called.count_down();
            };
            watches[i]->when_readable(destroy_all);
            watches[i]->when_writable(destroy_all);
        }
    });
    called.wait();
    shards->stop();
    EXPECT_EQ(calls, 1);
}

TEST_F(EventLoopTest, ATaskThatPostsItselfStarvesNeitherDescriptorsNorTimers) {
    int awaited = 2;
    base::Latch done(1);
    std::unique_ptr<Timer> timer;
    base::Function<void()> step = [&] {
        if (awaited == 0) done.count_down();
        else shard.post([&] { step(); });
    };
    shard.post([&] {
        ASSERT_TRUE(watches[0].emplace(shard.loop()).start(readable[0].get()).ok());
        watches[0]->when_readable([&] { --awaited; });
        timer = shard.after(std::chrono::milliseconds(1), [&] { --awaited; });
        step();
    });
    done.wait();
    shards->stop();
}

TEST_F(EventLoopTest, ATimerMayPrecedeTheOneThatTheLoopWaitsFor) {
    base::Latch rang(1);
    const auto never = run_on(shard, [&] {
        return shard.after(std::chrono::milliseconds::max(), [] { ADD_FAILURE(); });
    });
    const auto soon = run_on(shard, [&] {
        return shard.after(std::chrono::milliseconds(1), [&] { rang.count_down(); });
    });
    rang.wait();
    shards->stop();
}

TEST_F(EventLoopTest, ACallbackThatOwnsItsWatchIsDestroyedWithTheLoop) {
    const Descriptor silent = event(false);
    const auto other = Shards::start(1, 0);
    const std::weak_ptr<Watch> weak = run_on(other->at(0), [&] {
        const auto watch = std::make_shared<Watch>(other->at(0).loop());
        EXPECT_TRUE(watch->start(silent.get()).ok());
        watch->when_readable([watch] { ADD_FAILURE(); });
        return std::weak_ptr(watch);
    });
    other->stop();
    EXPECT_FALSE(weak.expired());
    other->at(0).loop().abandon();
    EXPECT_TRUE(weak.expired());
}

}  // namespace
}  // namespace io
