#include "replication/sync_pace.h"

#include <gtest/gtest.h>

namespace replication {
namespace {

using namespace std::chrono_literals;

void record_many(SyncPace& pace, std::chrono::microseconds delay) {
    for (int i = 0; i < 100; ++i) pace.record_delay(delay);
}

TEST(SyncPace, IsFasterThanADiskWhileShardsRespondPromptly) {
    SyncPace pace;
    EXPECT_EQ(pace.interval(), 0us);
    record_many(pace, 30us);
    EXPECT_LE(pace.interval(), 100us);
}

TEST(SyncPace, SlowsDownWhileShardsAreLateAndRecovers) {
    SyncPace pace;
    record_many(pace, 500us);
    EXPECT_EQ(pace.interval(), SyncPace::max_interval);
    record_many(pace, 1h);
    EXPECT_EQ(pace.interval(), SyncPace::max_interval);
    record_many(pace, 30us);
    EXPECT_LE(pace.interval(), 200us);
}

TEST(SyncPace, OneLongDelayChangesLittle) {
    SyncPace pace;
    pace.record_delay(1s);
    EXPECT_LT(pace.interval(), SyncPace::max_interval / 2);
}

}  // namespace
}  // namespace replication
