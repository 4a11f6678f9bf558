#include "replication/sync_pace.h"

#include <gtest/gtest.h>

namespace replication {
namespace {

using namespace std::chrono_literals;

void record_many(SyncPace& pace, size_t syncs, std::chrono::microseconds elapsed) {
    for (int i = 0; i < 100; ++i) pace.record_group(syncs, elapsed);
}

TEST(SyncPace, SmallGroupsDoNotWait) {
    SyncPace pace;
    EXPECT_EQ(pace.interval(), 0us);
    record_many(pace, 2, 1ms);
    EXPECT_EQ(pace.interval(), 0us);
}

TEST(SyncPace, LargeGroupsWaitAsLongAsTheyTakeUpToTheLimit) {
    SyncPace pace;
    record_many(pace, 12, 300us);
    EXPECT_GT(pace.interval(), 550us);
    EXPECT_LE(pace.interval(), 600us);
    record_many(pace, 12, 1h);
    EXPECT_EQ(pace.interval(), SyncPace::max_interval);
    record_many(pace, 12, 30us);
    EXPECT_LE(pace.interval(), 100us);
    record_many(pace, 1, 1ms);
    EXPECT_EQ(pace.interval(), 0us);
}

TEST(SyncPace, OneLargeSlowGroupChangesNothing) {
    SyncPace pace;
    record_many(pace, 1, 100us);
    pace.record_group(10'000, 1s);
    EXPECT_EQ(pace.interval(), 0us);
}

}  // namespace
}  // namespace replication
