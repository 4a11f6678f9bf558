#include "replication/delayed_writes.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "common/io/fake_shards.h"

namespace replication {
namespace {

class DelayedWritesTest : public ::testing::Test {
  protected:
    using Code = kafka::ErrorCode;
    using Outcomes = std::vector<std::pair<base::Offset, Code>>;

    void add(base::Offset last, int timeout_ms = 100) {
        writes.add({.first = last - 1, .last = last}, shards.at(0),
                   std::chrono::milliseconds(timeout_ms), [this, last](const auto& outcome) {
                       if (outcome.ok()) {
                           EXPECT_EQ(outcome->first, last - 1);
                       }
                       outcomes.emplace_back(last,
                                             outcome.ok() ? Code::none : outcome.error().code);
                   });
    }
    void advance(int ms) { shards.pass(std::chrono::milliseconds(ms)); }

    io::FakeShards shards;
    DelayedWrites writes;
    DelayedWrites::Completed completed;
    Outcomes outcomes;
};

TEST_F(DelayedWritesTest, CompletesInOffsetOrderAndOnlyInRun) {
    for (const base::Offset last : {6, 5, 3}) add(last);
    writes.complete_through(5, completed);
    EXPECT_EQ(outcomes, Outcomes{});
    completed.run();
    EXPECT_EQ(outcomes, (Outcomes{{3, Code::none}, {5, Code::none}}));
    EXPECT_FALSE(writes.empty());
    EXPECT_EQ(shards.timers(), 1u);
}

TEST_F(DelayedWritesTest, EachWriteKeepsTheTimeOfTheSyncThatCoveredIt) {
    const DelayedWrites::Time first(std::chrono::seconds(1));
    const DelayedWrites::Time second(std::chrono::seconds(2));
    std::vector<DelayedWrites::Time> times(3);
    for (base::Offset last = 0; last < 3; ++last)
        writes.add(
            {.last = last}, shards.at(0), std::chrono::seconds(1), [](const auto&) {},
            &times[last]);
    add(1);
    writes.mark_synced(0, 1, first);
    writes.mark_synced(1, 2, second);
    EXPECT_EQ(times, (std::vector{first, second, DelayedWrites::Time()}));
}

TEST_F(DelayedWritesTest, EachWriteTimesOutOnce) {
    add(1, 100);
    add(2, 50);
    add(3, -1);
    advance(49);
    EXPECT_EQ(outcomes, (Outcomes{{3, Code::request_timed_out}}));
    advance(1);
    writes.complete_through(3, completed);
    completed.run();
    advance(100);
    EXPECT_EQ(
        outcomes,
        (Outcomes{{3, Code::request_timed_out}, {2, Code::request_timed_out}, {1, Code::none}}));
    EXPECT_TRUE(writes.empty());
}

TEST_F(DelayedWritesTest, FailureSparesCompletedWrites) {
    add(1);
    add(2);
    writes.complete_through(1, completed);
    writes.fail_all({Code::not_leader_or_follower, "resigned"}, completed);
    completed.run();
    EXPECT_EQ(outcomes, (Outcomes{{1, Code::none}, {2, Code::not_leader_or_follower}}));
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(DelayedWritesTest, WriteAddedByACallbackKeepsWaiting) {
    writes.add({.last = 1}, shards.at(0), std::chrono::milliseconds(100),
               [this](const auto&) { add(2); });
    writes.fail_all({Code::not_leader_or_follower, "resigned"}, completed);
    completed.run();
    EXPECT_EQ(outcomes, Outcomes{});
    advance(100);
    EXPECT_EQ(outcomes, (Outcomes{{2, Code::request_timed_out}}));
}

}  // namespace
}  // namespace replication
