#include "replication/unknown_producers.h"

#include <gtest/gtest.h>

#include <limits>

namespace replication {
namespace {

constexpr auto wait_ms = UnknownProducers::wait_ms;

/// Broker and producers since another one led, at 0.
class UnknownProducersTest : public ::testing::Test {
  protected:
    UnknownProducersTest() { unknown.watch(0); }

    bool waits(int32_t sequence, base::InstantMs now, int16_t epoch = 0, int64_t producer = 5) {
        return unknown.must_wait({{producer}, epoch, sequence}, now);
    }

    UnknownProducers unknown;
};

TEST_F(UnknownProducersTest, TheBeginningIsTakenAtOnceAndTheRestWaitsForIt) {
    EXPECT_TRUE(waits(35, 0));
    EXPECT_TRUE(waits(70, 0));
    EXPECT_FALSE(waits(0, 0));
}

TEST_F(UnknownProducersTest, EachIsHeardForTheFirstTimeOnceWhileThereIsRoomAndTime) {
    EXPECT_TRUE(unknown.first_heard({0}, 0));
    EXPECT_FALSE(unknown.first_heard({0}, 0));
    constexpr int64_t most = UnknownProducers::most;
    for (int64_t producer = 1; producer < most; ++producer)
        ASSERT_TRUE(unknown.first_heard({producer}, 0));
    EXPECT_FALSE(unknown.first_heard({most}, 0));
    unknown.watch(0);
    EXPECT_TRUE(unknown.first_heard({0}, UnknownProducers::watched_ms - 1));
    EXPECT_FALSE(unknown.first_heard({1}, UnknownProducers::watched_ms));
}

TEST_F(UnknownProducersTest, WhereNoBeginningComesTheStateWasGone) {
    EXPECT_TRUE(waits(35, 100));
    EXPECT_TRUE(waits(35, 100 + wait_ms - 1));
    EXPECT_FALSE(waits(35, 100 + wait_ms));
    EXPECT_FALSE(waits(35, 100 + 10 * wait_ms)) << "a client that pauses for long";
}

TEST_F(UnknownProducersTest, OfThoseThatCameTheFirstIsTakenFirst) {
    EXPECT_TRUE(waits(70, 0));
    EXPECT_TRUE(waits(35, 100));
    EXPECT_TRUE(waits(70, wait_ms));
    EXPECT_FALSE(waits(35, wait_ms));
    EXPECT_TRUE(waits(70, 2 * wait_ms - 1));
    EXPECT_FALSE(waits(70, 2 * wait_ms)) << "the first was given up";
}

TEST_F(UnknownProducersTest, AfterTheLargestSequenceComeTheSmallest) {
    constexpr int32_t last = std::numeric_limits<int32_t>::max();
    EXPECT_TRUE(waits(5, 0));
    EXPECT_TRUE(waits(last - 4, 0));
    EXPECT_TRUE(waits(5, wait_ms));
    EXPECT_FALSE(waits(last - 4, wait_ms));
}

TEST_F(UnknownProducersTest, ANewEpochHasATimeOfItsOwn) {
    EXPECT_TRUE(waits(35, 0, 0));
    EXPECT_TRUE(waits(20, 1000, 1));
    EXPECT_TRUE(waits(20, wait_ms, 1));
    EXPECT_TRUE(waits(35, 1000 + wait_ms, 0)) << "it is older";
    EXPECT_FALSE(waits(20, 1000 + wait_ms, 1));
}

TEST_F(UnknownProducersTest, EachProducerHasATimeOfItsOwn) {
    EXPECT_TRUE(waits(35, 0, 0, 5));
    EXPECT_TRUE(waits(35, 1000, 0, 6));
    EXPECT_FALSE(waits(35, wait_ms, 0, 5));
    EXPECT_TRUE(waits(35, wait_ms, 0, 6));
}

TEST_F(UnknownProducersTest, NobodyWaitsLongAfterTheChange) {
    constexpr auto over = UnknownProducers::watched_ms;
    EXPECT_TRUE(waits(35, over - 1));
    EXPECT_FALSE(waits(35, over));
    EXPECT_FALSE(waits(35, over + 1, 0, 6));
}

TEST_F(UnknownProducersTest, NobodyWaitsWhereNobodyHasLedBefore) {
    unknown = {};
    EXPECT_FALSE(waits(35, 0));
}

TEST_F(UnknownProducersTest, TheNextChangeCountsByItself) {
    EXPECT_TRUE(waits(35, 0));
    unknown.watch(wait_ms);
    EXPECT_TRUE(waits(35, wait_ms));
}

TEST_F(UnknownProducersTest, MoreThanItRemembersWaitForRoom) {
    constexpr auto others = static_cast<int64_t>(UnknownProducers::most);
    for (int64_t p = 0; p < others; ++p) ASSERT_TRUE(waits(35, 0, 0, p));
    EXPECT_TRUE(waits(35, 0, 0, others));
    EXPECT_TRUE(waits(35, wait_ms, 0, others)) << "its time has not begun";
    EXPECT_FALSE(waits(0, wait_ms, 0, others));
    EXPECT_FALSE(waits(35, wait_ms, 0, 1)) << "it is remembered";
    EXPECT_TRUE(waits(35, 2 * wait_ms, 0, others));
    EXPECT_FALSE(waits(35, 3 * wait_ms, 0, others));
}

}  // namespace
}  // namespace replication
