#include "common/base/probation.h"

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr Backoff kPeriods{1000, 4000};

class ProbationTest : public testing::Test {
  protected:
    InstantMs serve() {
        const InstantMs from = now;
        for (probation.restart(kPeriods, now); probation.running();) probation.expire(now += 100);
        return now - from;
    }

    Probation probation;
    InstantMs now = 0;
};

TEST_F(ProbationTest, DoublesWithEachEarlyRelapse) {
    EXPECT_FALSE(probation.running());
    for (const InstantMs expected : {1000, 2000, 4000, 4000}) EXPECT_EQ(serve(), expected);
    now += 40'000;
    EXPECT_EQ(serve(), 1000);
}

TEST_F(ProbationTest, ARestartWhileItRunsIsNoRelapse) {
    probation.restart(kPeriods, now);
    now += 5000;
    EXPECT_EQ(serve(), 1000);
}

}  // namespace
}  // namespace base
