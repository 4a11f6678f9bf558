#include "replication/sync_pace.h"

#include <gtest/gtest.h>

namespace replication {
namespace {

using namespace std::chrono_literals;

void hear_often(SyncPace& pace, std::chrono::microseconds delay) {
    for (int i = 0; i < 100; ++i) pace.heard_after(delay);
}

TEST(SyncPace, IsQuickerThanADiskWhileShardsHearAtOnce) {
    SyncPace pace;
    EXPECT_EQ(pace.interval(), 0us);
    hear_often(pace, 30us);
    EXPECT_LE(pace.interval(), 100us);
}

TEST(SyncPace, SlowsDownWhileShardsAreLateAndRecovers) {
    SyncPace pace;
    hear_often(pace, 500us);
    EXPECT_EQ(pace.interval(), SyncPace::slowest);
    hear_often(pace, 1h);
    EXPECT_EQ(pace.interval(), SyncPace::slowest);
    hear_often(pace, 30us);
    EXPECT_LE(pace.interval(), 200us);
}

TEST(SyncPace, OneLongDelayChangesLittle) {
    SyncPace pace;
    pace.heard_after(1s);
    EXPECT_LT(pace.interval(), SyncPace::slowest / 2);
}

}  // namespace
}  // namespace replication
