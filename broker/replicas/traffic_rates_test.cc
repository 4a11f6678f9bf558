#include "broker/replicas/traffic_rates.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr base::TopicPartition sampled{{1, 2}, 3};

TEST(TrafficRates, AreThePlainAverageAtFirstAndOmitEmptyIdleReplicas) {
    TrafficRates rates(0);
    rates.update({{sampled, 10, 4000, 0}}, 1000);
    const auto out = rates.update({{sampled, 20, 4000, 600}, {{{1, 2}, 4}, 0, 0, 0}}, 2000);
    ASSERT_EQ(out.smoothed.size(), 1U);
    EXPECT_EQ(out.smoothed[0].bytes, 20);
    EXPECT_EQ(out.smoothed[0].bytes_in_per_second, 2000);
    EXPECT_EQ(out.smoothed[0].bytes_out_per_second, 300);
    EXPECT_TRUE(out.recent_inflows.empty());
}

TEST(TrafficRates, ABurstShowsAtOnceOnlyInTheInflow) {
    TrafficRates rates(0);
    rates.update({}, TrafficRates::smoothing_ms);
    const auto out = rates.update({{sampled, 0, 300'000, 0}}, TrafficRates::smoothing_ms + 1000);
    EXPECT_EQ(out.recent_inflows.at(sampled), 300'000);
    EXPECT_EQ(out.smoothed.at(0).bytes_in_per_second, 1000);
}

TEST(TrafficRates, ALogThatWasReopenedCountsFromZero) {
    TrafficRates rates(0);
    rates.update({{sampled, 0, 5000, 0}}, 1000);
    EXPECT_EQ(rates.update({{sampled, 0, 100, 0}}, 2000).recent_inflows.at(sampled), 100);
}

}  // namespace
}  // namespace broker
