#include "broker/link/sync/task.h"

#include <gtest/gtest.h>

#include <chrono>
#include <utility>
#include <vector>

#include "common/io/fake_shards.h"

namespace broker::linking {
namespace {

class SyncTaskTest : public testing::Test {
  protected:
    void pass(int64_t ms) { shards.pass(std::chrono::milliseconds(ms)); }
    void finish(bool succeeded) { std::exchange(running, nullptr)(succeeded); }

    io::FakeShards shards;
    int runs = 0;
    base::Function<void(bool)> running;
    SyncTask task{shards.at(0), std::chrono::seconds(5), [this](base::Function<void(bool)> done) {
                      ++runs;
                      running = std::move(done);
                  }};
};

TEST_F(SyncTaskTest, WaitsItsIntervalAfterASuccessAndASecondAfterAFailure) {
    task.run_now();
    pass(60'000);
    EXPECT_EQ(runs, 1);
    finish(true);
    pass(4999);
    EXPECT_EQ(runs, 1);
    pass(1);
    finish(false);
    pass(999);
    EXPECT_EQ(runs, 2);
    pass(1);
    EXPECT_EQ(runs, 3);
}

TEST_F(SyncTaskTest, ARunInProgressDoesNotServeALaterCaller) {
    task.run_now();
    int served = 0;
    for (int i = 0; i < 2; ++i) task.run_now([&] { ++served; });
    finish(true);
    EXPECT_EQ(served, 0);
    finish(true);
    EXPECT_EQ(served, 2);
    EXPECT_EQ(runs, 2);
}

TEST(ForEachAsync, BoundsTheStepsInFlightAndWaitsForAll) {
    std::vector<Continuation> steps(3);
    bool is_done = false;
    for_each_async(
        3, 2, [&](size_t i, Continuation next) { steps[i] = std::move(next); },
        [&] { is_done = true; });
    EXPECT_FALSE(steps[2]);
    steps[1]();
    steps[2]();
    EXPECT_FALSE(is_done);
    steps[0]();
    EXPECT_TRUE(is_done);
}

}  // namespace
}  // namespace broker::linking
