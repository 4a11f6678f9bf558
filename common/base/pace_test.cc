#include "common/base/pace.h"

#include <gtest/gtest.h>

namespace base {
namespace {

constexpr int64_t kMinDelay = 500;

class PaceTest : public testing::Test {
  protected:
    void write(int64_t peers_take, int64_t replica_takes) {
        pace.appended(++position, now);
        if (peers_take <= replica_takes) pace.peers_reached(position, now + peers_take);
        pace.reached(position, kMinDelay, now += replica_takes);
    }
    int64_t late_for() const { return pace.late_for(kMinDelay, now); }

    Pace pace;
    int64_t position = 0;
    int64_t now = 1000;
};

TEST_F(PaceTest, LateWritesAddUpAndTimelyOnesCountHalfAgainstThem) {
    write(5, 500);
    write(5, 700);
    EXPECT_EQ(late_for(), 1200);
    write(5, 400);
    EXPECT_EQ(late_for(), 1000);
    for (int i = 0; i < 2000; ++i) write(1, 1);
    EXPECT_EQ(late_for(), 0);
}

TEST_F(PaceTest, AWriteOnWhichThePeersAreLateTooClearsTheRecord) {
    write(5, 5000);
    write(500, 600);
    EXPECT_EQ(late_for(), 0);
}

TEST_F(PaceTest, AWriteIsOnTimeIfThePeersAreSlowToo) {
    write(251, 1000);
    EXPECT_EQ(late_for(), 0);
    write(2000, 1000);
    EXPECT_EQ(late_for(), 0);
    write(250, 1000);
    EXPECT_EQ(late_for(), 1000);
}

TEST_F(PaceTest, AWriteThatHangsCountsOnceThePeersHaveIt) {
    pace.appended(7, now);
    pace.appended(9, now + 1);
    pace.peers_reached(6, now + 5);
    EXPECT_EQ(pace.late_for(kMinDelay, now + 3000), 0);
    pace.peers_reached(7, now + 10);
    pace.reached(6, kMinDelay, now + 20);
    EXPECT_EQ(pace.late_for(kMinDelay, now + 3000), 3000);
    pace.discard();
    EXPECT_EQ(pace.late_for(kMinDelay, now + 3000), 0);
}

}  // namespace
}  // namespace base
