#include "broker/access/refresh_schedule.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

constexpr RefreshSchedule::Settings kKafkaRefreshDefaults{3'600'000, 100, 10'000};

TEST(RefreshSchedule, RetriesWithBackoffUntilAFetchSucceeds) {
    RefreshSchedule schedule(kKafkaRefreshDefaults);
    base::InstantMs now = 5;
    for (const int64_t wait : {100, 200, 400, 800, 1600, 3200, 6400, 10'000, 10'000}) {
        schedule.on_fetched(false, now);
        EXPECT_EQ(schedule.next(false), now + wait);
        EXPECT_EQ(schedule.next(true), now + wait);
        now += wait;
    }
    schedule.on_fetched(true, now);
    EXPECT_EQ(schedule.next(false), now + 3'600'000);
    schedule.on_fetched(false, now);
    EXPECT_EQ(schedule.next(false), now + 100);
}

TEST(RefreshSchedule, AnUnknownKeyBringsTheNextFetchForward) {
    RefreshSchedule schedule(kKafkaRefreshDefaults);
    schedule.on_fetched(true, 7);
    EXPECT_EQ(schedule.next(true), 10'007);
}

TEST(RefreshSchedule, HandlesExtremeOptionValues) {
    RefreshSchedule eager({1, 0, 0});
    eager.on_fetched(false, 0);
    EXPECT_EQ(eager.next(true), RefreshSchedule::min_delay_ms);
    RefreshSchedule lazy({INT64_MAX, INT64_MAX, INT64_MAX});
    for (const bool ok : {true, false, false}) {
        lazy.on_fetched(ok, 1000);
        EXPECT_GT(lazy.next(false), 86'400'000);
    }
}

}  // namespace
}  // namespace broker
