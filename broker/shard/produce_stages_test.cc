#include "broker/shard/produce_stages.h"

#include <gtest/gtest.h>

namespace broker::metrics {
namespace {

TEST(ProduceStages, ATimeoutDuringTheSyncIsNotBlamedOnTheFollowers) {
    constexpr size_t sync = 2, followers = 3;
    const ProduceTimes::Time start(std::chrono::seconds(1)), end(std::chrono::seconds(3));
    ProduceStages stages;
    stages.add(ProduceTimes{start, start, start, ProduceTimes::Time::max(), end, end, true});
    EXPECT_EQ(stages.of(sync).sum(), 2'000'000U);
    EXPECT_EQ(stages.of(followers).count(), 0U);
}

}  // namespace
}  // namespace broker::metrics
