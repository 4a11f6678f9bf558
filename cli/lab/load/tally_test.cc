#include "cli/lab/load/tally.h"

#include <gtest/gtest.h>

namespace lab::load {
namespace {

constexpr int64_t ms = 1'000'000;

TEST(LatencyCounterTest, QuantilesAreExactToASixteenth) {
    LatencyCounter counter;
    for (int64_t i = 1; i <= 1000; ++i) counter.add(i * ms);
    const Histogram all = counter.take();
    EXPECT_EQ(all.count(), 1000);
    EXPECT_NEAR(all.quantile_ms(0.5), 500, 500.0 / 16);
    EXPECT_NEAR(all.quantile_ms(0.99), 990, 990.0 / 16);
    EXPECT_NEAR(all.quantile_ms(1), 1000, 1000.0 / 16);
}

TEST(LatencyCounterTest, ReturnsEachSampleOnce) {
    LatencyCounter counter;
    counter.add(3 * ms);
    Histogram all = counter.take();
    EXPECT_EQ(counter.take().count(), 0);
    EXPECT_EQ(counter.take().quantile_ms(0.5), -1);
    counter.add(1000 * 3600 * ms * 1000);  // longer than any bucket
    all.add(counter.take());
    EXPECT_EQ(all.count(), 2);
    EXPECT_NEAR(all.quantile_ms(0.5), 3, 0.2);
}

TEST(TallyTest, StallsWhileNothingIsAcknowledged) {
    Tally tally;
    EXPECT_EQ(tally.stall_ns(5 * ms), 0);
    tally.count_sent(10 * ms);
    tally.count_sent(20 * ms);
    EXPECT_EQ(tally.stall_ns(30 * ms), 20 * ms);
    EXPECT_EQ(tally.count_response(Phase::ok, 30 * ms), 20 * ms);
    EXPECT_EQ(tally.stall_ns(35 * ms), 5 * ms);
    // A rejection is not progress.
    tally.count_sent(40 * ms);
    EXPECT_EQ(tally.count_response(Phase::fail, 50 * ms), 0);
    EXPECT_EQ(tally.stall_ns(60 * ms), 30 * ms);
    tally.count_response(Phase::info, 70 * ms);
    EXPECT_EQ(tally.stall_ns(80 * ms), 0);
    EXPECT_EQ(tally.sent(), 3);
    EXPECT_EQ(tally.acknowledged(), 1);
    EXPECT_EQ(tally.refused(), 1);
    EXPECT_EQ(tally.in_doubt(), 1);
}

}  // namespace
}  // namespace lab::load
