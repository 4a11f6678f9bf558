#include "services/link/write_pace.h"

#include <gtest/gtest.h>

#include "services/link/sync_fixture.h"

namespace links {
namespace {

class WritePaceTest : public testing::Test, protected SyncFixture {
  protected:
    WritePaceTest() {
        add_copy("orders", 2, {.state = base::CopyState::draining});
        positions.copies[first].end = positions.copies[second].end = 0;
        pace.observe(positions.copies, now);
    }
    void idle(int seconds) {
        for (int i = 0; i < seconds; ++i) pace.observe(positions.copies, now += 1000);
    }
    void write(const NamedPartition& partition) {
        ++positions.copies[partition].end;
        idle(1);
    }
    std::string obstacles() const {
        return pace.obstacles(promotions_of(image(), link()).at(0), positions).text();
    }

    const NamedPartition first{"orders", 0}, second{"orders", 1};
    SyncedPositions positions;
    WritePace pace;
    base::InstantMs now = 100'000;
};

TEST_F(WritePaceTest, ANewTopicIsWatchedFirst) {
    idle(4);
    EXPECT_EQ(obstacles(), "waiting to see whether a slow producer writes: orders");
    idle(1);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, ASteadyProducerThatStopsDelaysNothing) {
    idle(3);
    for (int i = 0; i < 15; ++i) write(i % 5 == 0 ? first : second);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, ASlowProducerIsNeverTakenForStopped) {
    for (int i = 0; i < 20; ++i) {
        for (int second_of_pause = 0; second_of_pause < 3; ++second_of_pause) {
            idle(1);
            EXPECT_NE(obstacles(), "") << i;
        }
        write(i % 2 == 0 ? first : second);
    }
    idle(5);
    EXPECT_EQ(obstacles(), "written at the source with pauses of about 4 s: orders");
    idle(1);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, TheLongestPauseCountsForAMinute) {
    write(first);
    idle(9);
    write(first);
    idle(1);
    for (int i = 0; i < 59; ++i) write(first);
    EXPECT_EQ(obstacles(), "written at the source with pauses of about 10 s: orders");
    for (int i = 0; i < 3; ++i) write(first);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, AProducerThatStartsAgainHadNoPause) {
    write(first);
    idle(20);
    write(first);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, AnUnknownEndIsNeitherAWriteNorStandingStill) {
    idle(4);
    positions.copies[first].end = -1;
    idle(3);
    EXPECT_NE(obstacles(), "");
    positions.copies[first].end = 0;
    idle(1);
    EXPECT_EQ(obstacles(), "");
}

TEST_F(WritePaceTest, ARunningGroupMustCommitTheEndOrStop) {
    positions.readers_behind["orders"] = "billing";
    idle(120);
    EXPECT_EQ(obstacles(),
              "groups with members at the source that have not committed the end: billing");
    positions.readers_behind.clear();
    EXPECT_EQ(obstacles(), "");
}

}  // namespace
}  // namespace links
