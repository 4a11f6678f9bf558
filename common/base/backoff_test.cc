#include "common/base/backoff.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(Backoff, DoublesUpToTheMaximum) {
    const Backoff backoff{20, 100};
    EXPECT_EQ(backoff.delay_ms(0), 20);
    EXPECT_EQ(backoff.delay_ms(1), 40);
    EXPECT_EQ(backoff.delay_ms(2), 80);
    EXPECT_EQ(backoff.delay_ms(3), 100);
    EXPECT_EQ(backoff.delay_ms(4), 100);
}

TEST(Backoff, TheMaximumAlsoLimitsTheFirstDelay) {
    EXPECT_EQ((Backoff{500, 100}.delay_ms(0)), 100);
}

TEST(Backoff, AZeroDelayStaysZero) { EXPECT_EQ((Backoff{0, 100}.delay_ms(INT64_MAX)), 0); }

TEST(Backoff, DoesNotOverflow) {
    EXPECT_EQ((Backoff{3, INT64_MAX}.delay_ms(INT64_MAX)), INT64_MAX);
}

}  // namespace
}  // namespace base
