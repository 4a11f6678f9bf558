#include "controller/decisions/clocks.h"

#include <gmock/gmock.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

constexpr base::TimestampMs kTrueTime = 1'800'000'000'000, kOffByMs = 3'600'000;

TEST(ClocksTest, OneWrongClockOfThreeIsOutvotedAndNamed) {
    for (const auto& [off, text] :
         {std::pair{kOffByMs, "3600 s ahead of"}, {-kOffByMs, "3600 s behind"}}) {
        Clocks clocks;
        clocks.report(k0, kTrueTime + off, 0);
        clocks.report(k1, kTrueTime + 100, 100);
        clocks.report(k2, kTrueTime + 200, 200);
        EXPECT_EQ(clocks.cluster_time(3, 300).time, kTrueTime + 300);
        EXPECT_THAT(
            clocks.problems(3),
            testing::ElementsAre(std::string("the clock of node 0 is ") + text + " the cluster's"));
    }
}

TEST(ClocksTest, WithoutAMajorityTheEarliestClockCounts) {
    Clocks clocks;
    clocks.report(k0, kTrueTime + kOffByMs, 0);
    clocks.report(k1, kTrueTime, 0);
    EXPECT_EQ(clocks.cluster_time(3, 0).time, kTrueTime);
    clocks.report(k2, kTrueTime + kOffByMs, 0);
    EXPECT_EQ(clocks.cluster_time(6, 0).time, kTrueTime);
    EXPECT_FALSE(clocks.cluster_time(6, 0).by_majority);
    EXPECT_TRUE(clocks.cluster_time(5, 0).by_majority);
}

TEST(ClocksTest, AClockThatIsBehindBackdatesNothing) {
    Clocks clocks;
    clocks.report(k0, kTrueTime - kOffByMs, 0);
    clocks.report(k1, kTrueTime, 0);
    EXPECT_EQ(clocks.latest_cluster_time(3, 0), kTrueTime);
    clocks.report(k2, kTrueTime + kOffByMs, 0);
    EXPECT_EQ(clocks.latest_cluster_time(3, 0), kTrueTime);
    EXPECT_EQ(clocks.latest_cluster_time(6, 0), kTrueTime + kOffByMs);
}

TEST(ClocksTest, ASilentNodeIsForgotten) {
    Clocks clocks;
    clocks.report(k0, kTrueTime - kOffByMs, 0);
    clocks.report(k1, kTrueTime, Clocks::max_age_ms + 1);
    EXPECT_FALSE(clocks.has_reported(k0));
    EXPECT_THAT(clocks.problems(1), testing::IsEmpty());
}

}  // namespace
}  // namespace controller
