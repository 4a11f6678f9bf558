#include "common/io/caller_shard.h"

#include <gmock/gmock.h>

#include <thread>

namespace io {
namespace {

TEST(CallerShard, RunsWorkOnlyWhileItsCallerWaits) {
    const auto shard = CallerShard::create().value();
    bool was_here = false;
    shard->post([&] { was_here = shard->here(); });
    EXPECT_FALSE(was_here);
    EXPECT_TRUE(shard->wait([&] { return was_here; }, std::chrono::seconds(30)));
    EXPECT_FALSE(shard->here());
}

TEST(CallerShard, ATimerSurvivesAWaitThatTimedOut) {
    const auto shard = CallerShard::create().value();
    bool fired = false;
    std::unique_ptr<Timer> timer;
    shard->execute(
        [&] { timer = shard->after(std::chrono::milliseconds(20), [&] { fired = true; }); });
    EXPECT_FALSE(shard->wait([] { return false; }, std::chrono::milliseconds(0)));
    EXPECT_TRUE(shard->wait([&] { return fired; }, std::chrono::seconds(30)));
}

TEST(CallerShard, MovesBetweenThreads) {
    const auto shard = CallerShard::create().value();
    int runs = 0;
    shard->execute([&] { ++runs; });
    std::thread([&] { shard->execute([&] { ++runs; }); }).join();
    EXPECT_EQ(runs, 2);
}

}  // namespace
}  // namespace io
