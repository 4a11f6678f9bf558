#include "replication/unknown_producers.h"

#include <gtest/gtest.h>

#include <limits>

namespace replication {
namespace {

constexpr auto wait_ms = UnknownProducers::wait_ms;

/// A broker that took over from another leader at time 0.
class UnknownProducersTest : public ::testing::Test {
  protected:
    UnknownProducersTest() { unknown.watch(0); }

    bool waits(int32_t sequence, base::InstantMs now, int16_t epoch = 0, int64_t producer = 5) {
        return unknown.must_wait({{producer}, epoch, sequence}, now);
    }

    UnknownProducers unknown;
};

TEST_F(UnknownProducersTest, SequenceZeroIsAcceptedAndOthersWaitForIt) {
    EXPECT_TRUE(waits(35, 0));
    EXPECT_TRUE(waits(70, 0));
    EXPECT_FALSE(waits(0, 0));
}

TEST_F(UnknownProducersTest, FirstContactIsReportedOnceWithinTheSizeAndTimeLimits) {
    EXPECT_TRUE(unknown.is_first_contact({0}, 0));
    EXPECT_FALSE(unknown.is_first_contact({0}, 0));
    constexpr int64_t max_producers = UnknownProducers::max_producers;
    for (int64_t producer = 1; producer < max_producers; ++producer)
        ASSERT_TRUE(unknown.is_first_contact({producer}, 0));
    EXPECT_FALSE(unknown.is_first_contact({max_producers}, 0));
    unknown.watch(0);
    EXPECT_TRUE(unknown.is_first_contact({0}, UnknownProducers::watched_ms - 1));
    EXPECT_FALSE(unknown.is_first_contact({1}, UnknownProducers::watched_ms));
}

TEST_F(UnknownProducersTest, ABatchIsAcceptedIfSequenceZeroNeverArrives) {
    EXPECT_TRUE(waits(35, 100));
    EXPECT_TRUE(waits(35, 100 + wait_ms - 1));
    EXPECT_FALSE(waits(35, 100 + wait_ms));
    EXPECT_FALSE(waits(35, 100 + 10 * wait_ms)) << "a client that pauses for long";
}

TEST_F(UnknownProducersTest, TheLowestSequenceIsAcceptedFirst) {
    EXPECT_TRUE(waits(70, 0));
    EXPECT_TRUE(waits(35, 100));
    EXPECT_TRUE(waits(70, wait_ms));
    EXPECT_FALSE(waits(35, wait_ms));
    EXPECT_TRUE(waits(70, 2 * wait_ms - 1));
    EXPECT_FALSE(waits(70, 2 * wait_ms)) << "the first was given up";
}

TEST_F(UnknownProducersTest, SequencesWrapAround) {
    constexpr int32_t last = std::numeric_limits<int32_t>::max();
    EXPECT_TRUE(waits(5, 0));
    EXPECT_TRUE(waits(last - 4, 0));
    EXPECT_TRUE(waits(5, wait_ms));
    EXPECT_FALSE(waits(last - 4, wait_ms));
}

TEST_F(UnknownProducersTest, ANewEpochRestartsTheWait) {
    EXPECT_TRUE(waits(35, 0, 0));
    EXPECT_TRUE(waits(20, 1000, 1));
    EXPECT_TRUE(waits(20, wait_ms, 1));
    EXPECT_TRUE(waits(35, 1000 + wait_ms, 0)) << "it is older";
    EXPECT_FALSE(waits(20, 1000 + wait_ms, 1));
}

TEST_F(UnknownProducersTest, EachProducerWaitsSeparately) {
    EXPECT_TRUE(waits(35, 0, 0, 5));
    EXPECT_TRUE(waits(35, 1000, 0, 6));
    EXPECT_FALSE(waits(35, wait_ms, 0, 5));
    EXPECT_TRUE(waits(35, wait_ms, 0, 6));
}

TEST_F(UnknownProducersTest, NoProducerWaitsAfterTheWatchPeriod) {
    constexpr auto over = UnknownProducers::watched_ms;
    EXPECT_TRUE(waits(35, over - 1));
    EXPECT_FALSE(waits(35, over));
    EXPECT_FALSE(waits(35, over + 1, 0, 6));
}

TEST_F(UnknownProducersTest, NoProducerWaitsUnderTheFirstLeader) {
    unknown = {};
    EXPECT_FALSE(waits(35, 0));
}

TEST_F(UnknownProducersTest, AnotherLeaderChangeRestartsTheWait) {
    EXPECT_TRUE(waits(35, 0));
    unknown.watch(wait_ms);
    EXPECT_TRUE(waits(35, wait_ms));
}

TEST_F(UnknownProducersTest, ProducersAboveTheLimitWaitForSpace) {
    constexpr auto others = static_cast<int64_t>(UnknownProducers::max_producers);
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
