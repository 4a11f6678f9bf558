#include "common/security/rights/usage.h"

#include <gtest/gtest.h>

namespace rights {
namespace {

constexpr base::InstantMs start = 1'000'000;

TEST(Usage, ANewClientIsMeasuredOverTenSeconds) {
    Usage usage;
    EXPECT_EQ(usage.per_second(start), 0);
    usage.add(1000, start);
    EXPECT_DOUBLE_EQ(usage.per_second(start), 100);
    EXPECT_DOUBLE_EQ(usage.per_second(start + 500), 1000 / 10.5);
    EXPECT_DOUBLE_EQ(usage.per_second(start + 5'000), 100);
}

TEST(Usage, IsForgottenAfterElevenWindows) {
    Usage usage;
    usage.add(1000, start);
    EXPECT_GT(usage.per_second(start + 10'999), 0);
    EXPECT_EQ(usage.per_second(start + 11'000), 0);
    usage.add(500, start + 60'000);
    EXPECT_DOUBLE_EQ(usage.per_second(start + 60'000), 50);
}

TEST(Usage, MeasuresASteadyRate) {
    Usage usage;
    for (int64_t ms = 0; ms < 60'000; ms += 10) usage.add(10, start + ms);
    EXPECT_NEAR(usage.per_second(start + 60'000), 1000, 1);
    EXPECT_EQ(usage.throttle_ms(1001, start + 60'000), 0);
}

TEST(Usage, ExceedingTheLimitCausesAPause) {
    Usage usage;
    usage.add(15'000, start);
    EXPECT_EQ(usage.throttle_ms(1500, start), 0);
    EXPECT_EQ(usage.throttle_ms(1000, start), 5'000);
    // A changed limit applies immediately (KAFKA-9658).
    EXPECT_EQ(usage.throttle_ms(500, start), 20'000);
}

TEST(Usage, APauseFitsIntoAResponse) {
    Usage usage;
    usage.add(1e9, start);
    EXPECT_EQ(usage.throttle_ms(1e-9, start), INT32_MAX);
}

TEST(Usage, ASingleWindowThrottlesFromTheStart) {
    Usage usage({.count = 1, .ms = 1000});
    usage.add(5'000, start);
    EXPECT_EQ(usage.throttle_ms(1000, start), 4'999);
    EXPECT_EQ(usage.throttle_ms(1000, start + 1), 4'999);
    EXPECT_EQ(usage.throttle_ms(1000, start + 500), 4'500);
}

TEST(Usage, AThrottledClientStaysWithinTheLimit) {
    Usage usage;
    double sent = 0;
    base::InstantMs now = start;
    while (now < start + 300'000) {
        usage.add(500, now);
        sent += 500;
        now += 1 + usage.throttle_ms(1000, now);
    }
    EXPECT_NEAR(sent, 300'000, 3'000);
}

TEST(Usage, ANegativeAmountUndoesUsage) {
    Usage usage;
    usage.add(5'000, start);
    usage.add(20'000, start + 100);
    EXPECT_GT(usage.throttle_ms(1000, start + 100), 0);
    usage.add(-20'000, start + 100);
    EXPECT_EQ(usage.throttle_ms(1000, start + 100), 0);
}

// KAFKA-9677.
TEST(Usage, TheMaxBurstIsNotThrottled) {
    const Usage none;
    EXPECT_DOUBLE_EQ(none.max_burst(1000), 10'000);
    Usage usage;
    usage.add(none.max_burst(1000), start);
    EXPECT_EQ(usage.throttle_ms(1000, start), 0);
    EXPECT_DOUBLE_EQ(Usage({.count = 3, .ms = 2000}).max_burst(1000), 4'000);
}

TEST(Mutations, ALargeRequestPassesAndTheNextWaits) {
    Mutations bucket(5);  // holds 55
    EXPECT_EQ(bucket.try_spend(65, start), 0);
    const int64_t wait = bucket.try_spend(1, start);
    EXPECT_NEAR(static_cast<double>(wait), 2'000, 2);
    EXPECT_GT(bucket.try_spend(1, start + wait / 2), 0) << "asking costs nothing";
    EXPECT_EQ(bucket.try_spend(1, start + wait), 0);
}

TEST(Mutations, OlderVersionsPassAndPauseAfterwards) {
    Mutations bucket(0.5);  // holds 5.5
    EXPECT_EQ(bucket.spend(5, start), 0);
    EXPECT_NEAR(static_cast<double>(bucket.spend(1, start)), 1'000, 2);
    EXPECT_NEAR(static_cast<double>(bucket.spend(1, start)), 3'000, 2);
}

TEST(Mutations, ARequestPassesAfterItsThrottleTime) {
    Mutations bucket(0.01);
    EXPECT_EQ(bucket.try_spend(100, start), 0);
    const int64_t wait = bucket.try_spend(1, start);
    EXPECT_GT(wait, 9'000'000);
    EXPECT_EQ(bucket.try_spend(1, start + wait), 0);
}

TEST(Mutations, AnEnormousRateIsNoLimit) {
    Mutations bucket(9.2e18);
    for (int i = 0; i < 10; ++i) EXPECT_EQ(bucket.try_spend(1'000'000, start), 0) << i;
}

TEST(Mutations, AChangedRateAppliesImmediately) {
    Mutations bucket(1);
    EXPECT_EQ(bucket.try_spend(21, start), 0);
    EXPECT_NEAR(static_cast<double>(bucket.try_spend(1, start)), 10'000, 2);
    bucket.set_rate(100, start);
    EXPECT_NEAR(static_cast<double>(bucket.try_spend(1, start)), 100, 2);
}

}  // namespace
}  // namespace rights
