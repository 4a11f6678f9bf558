#include "common/io/turns.h"

#include <gtest/gtest.h>

#include <thread>

#include "common/io/process.h"
#include "common/io/run_on.h"

namespace io {
namespace {

TEST(LongestTurn, IsKeptForAtLeastOneMinuteAndAtMostTwo) {
    using namespace std::chrono_literals;
    const LongestTurn::Time start{10min};
    LongestTurn longest;
    longest.add(start + 1s, {30ms, 2ms});
    longest.add(start + 59s, {9ms, 8ms});
    longest.add(start + 61s, {5ms, 4ms});
    EXPECT_EQ(longest.at(start + 119s).elapsed, 30ms);
    EXPECT_EQ(longest.at(start + 119s).cpu, 8ms);
    EXPECT_EQ(longest.at(start + 120s).elapsed, 5ms);
    longest.add(start + 121s, {2ms, 2ms});
    EXPECT_EQ(longest.at(start + 180s).elapsed, 2ms);
}

TEST(LongestTurn, AShardTimesWhatIsPostedToIt) {
    constexpr std::chrono::milliseconds blocked{20};
    const auto shards = Shards::start(1, 1);
    run_on(shards->at(0), [&] { std::this_thread::sleep_for(blocked); });
    const TurnTime turn = run_on(shards->at(0), longest_turn);
    EXPECT_GE(turn.elapsed, blocked);
    EXPECT_LT(turn.cpu, turn.elapsed);
}

TEST(Turn, IsUsedUpByCpuTimeOnly) {
    const auto shards = Shards::start(1, 0);
    const auto work = [] {
        const double until = thread_cpu_seconds() + 0.011;
        while (thread_cpu_seconds() < until) {
        }
        return is_turn_used_up();
    };
    const auto sleep = [] {
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
        return is_turn_used_up();
    };
    EXPECT_TRUE(run_on(shards->at(0), work));
    EXPECT_FALSE(run_on(shards->at(0), sleep));
    EXPECT_FALSE(work()) << "this thread has no event loop";
}

}  // namespace
}  // namespace io
