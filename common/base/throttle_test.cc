#include "common/base/throttle.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(ThrottleTest, LimitsThroughputToItsRate) {
    Throttle throttle;
    EXPECT_EQ(throttle.wait_ms(5'000), 0) << "no bound";
    throttle.set_rate(1000, 5'000);
    int64_t sent = 0;
    for (InstantMs now = 10'000; now < 20'000; ++now)
        while (throttle.wait_ms(now) == 0) {
            throttle.spend(100, now);
            sent += 100;
        }
    EXPECT_GE(sent, 10'000);
    EXPECT_LE(sent, 11'200);
    throttle.spend(5'000, 20'000);
    const auto wait = throttle.wait_ms(20'000);
    EXPECT_GT(wait, 4'000);
    EXPECT_GT(throttle.wait_ms(20'000 + wait / 2), 0);
    EXPECT_EQ(throttle.wait_ms(20'000 + 6'000), 0);
    throttle.set_rate(0, 30'000);
    EXPECT_EQ(throttle.wait_ms(30'000), 0);
}

TEST(ThrottleTest, MayHoldMoreThanASecond) {
    Throttle throttle(1000, 5);
    throttle.spend(4'900, 100'000);
    EXPECT_EQ(throttle.wait_ms(100'000), 0);
    throttle.spend(2'100, 100'000);
    EXPECT_GT(throttle.wait_ms(101'999), 0);
    EXPECT_EQ(throttle.wait_ms(102'100), 0);
    throttle.set_rate(10, 200'000);
    throttle.spend(50, 200'000);
    EXPECT_GT(throttle.wait_ms(200'000), 0) << "what was saved at the old rate is gone";
}

TEST(ThrottleTest, APauseCountsHoweverLongItIs) {
    constexpr InstantMs start = 100'000;
    Throttle slow(1);
    slow.spend(20'000, start);
    const auto wait = slow.wait_ms(start);
    EXPECT_GT(wait, 19'000'000);
    EXPECT_GT(slow.wait_ms(start + wait / 2), 0);
    EXPECT_EQ(slow.wait_ms(start + wait), 0);
    Throttle fast(INT64_MAX, 10);
    fast.spend(1, start);
    EXPECT_EQ(fast.wait_ms(INT64_MAX / 2), 0) << "nothing overflows";
}

}  // namespace
}  // namespace base
