#include "services/link/lag.h"

#include <gtest/gtest.h>

namespace links {
namespace {

TEST(LinkLag, IsUnknownUntilTheSourceResponds) {
    const Lag lag;
    EXPECT_EQ(lag.lag_ms(5000), -1);
    EXPECT_EQ(lag.idle_ms(5000), -1);
    EXPECT_EQ(lag.response_age_ms(5000), -1);
}

TEST(LinkLag, IsTheAgeOfTheOldestUncommittedRecord) {
    Lag lag;
    lag.observe(10, 1000);
    lag.observe(20, 1300);
    lag.observe(20, 1400);
    EXPECT_EQ(lag.lag_ms(1500), 500);
    lag.commit(19);
    EXPECT_EQ(lag.lag_ms(1500), 200);
    lag.commit(20);
    EXPECT_EQ(lag.lag_ms(1500), 0);
    EXPECT_EQ(lag.idle_ms(1500), 200);
    EXPECT_EQ(lag.response_age_ms(1500), 100);
}

TEST(LinkLag, GrowsWhileTheSourceIsSilentAndUntilWhatCameMeanwhileIsCommitted) {
    Lag lag;
    lag.observe(10, 1000);
    lag.commit(10);
    EXPECT_EQ(lag.lag_ms(61'000), 60'000);
    lag.observe(50, 62'000);
    EXPECT_EQ(lag.lag_ms(62'000), 61'000);
    lag.commit(50);
    EXPECT_EQ(lag.lag_ms(62'000), 0);
}

TEST(LinkLag, UsesTimestampsOnlyForRecordsOlderThanTheFirstResponse) {
    Lag lag;
    lag.observe(10, 1000);
    lag.set_record_age(3'600'000, 1000);
    EXPECT_EQ(lag.lag_ms(1000), 3'600'000);
    lag.set_record_age(-3'600'000, 1200);  // a producer's clock is ahead
    EXPECT_EQ(lag.lag_ms(1200), 200);
    lag.commit(10);
    lag.observe(20, 1300);
    lag.set_record_age(3'600'000, 1300);
    EXPECT_EQ(lag.lag_ms(1310), 10);
}

TEST(LinkLag, StaysCloseAndIsNeverUnderestimatedWithFewMarks) {
    Lag lag;
    constexpr int64_t last = 10'000;
    for (int64_t i = 1; i <= last; ++i) lag.observe(i, i);
    for (int64_t committed = 0; committed < last; committed += 97) {
        lag.commit(committed);
        const int64_t exact = last - (committed + 1);
        EXPECT_GE(lag.lag_ms(last), exact);
        EXPECT_LE(lag.lag_ms(last), exact + last / 10);
    }
}

}  // namespace
}  // namespace links
