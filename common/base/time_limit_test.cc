#include "common/base/time_limit.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(TimeLimit, CountsFromItsStartAndStaysExceeded) {
    double now = 100;
    TimeLimit limit([&now] { return now; }, 2);
    now = 102;
    EXPECT_TRUE(limit.allows_long_work());
    now = 103;
    EXPECT_FALSE(limit.exceeded()) << "no work has been refused yet";
    EXPECT_FALSE(limit.allows_long_work());
    limit.set_seconds(10);
    EXPECT_FALSE(limit.allows(1));
    EXPECT_TRUE(limit.exceeded());
}

TEST(TimeLimit, ReadsTheClockOnceInManySteps) {
    int readings = 0;
    TimeLimit limit([&readings] { return ++readings; }, 3);
    int steps = 0;
    while (limit.allows(1)) ++steps;
    EXPECT_EQ(readings, 5);
    EXPECT_GT(steps, 4000);
    EXPECT_TRUE(TimeLimit().allows(1'000'000));
}

}  // namespace
}  // namespace base
