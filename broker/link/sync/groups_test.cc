#include "broker/link/testing.h"

namespace broker::linking {
namespace {

class GroupSyncTest : public LinkTest {
  protected:
    void commit_at_source(base::Offset offset) {
        source.groups["app"].positions[{"events", 0}] = {offset, 0};
    }
    base::Offset position() { return home.position("app", "events"); }

    /// Ends a drill in which the group has read up to offset 15 here. The log is cut at 10, and the
    /// source has written other records up to 20.
    void undo_drill(bool has_members) {
        start();
        act(Action::failover);
        ASSERT_TRUE(within(1000, [&] { return state("events") == State::writable; }));
        home.groups["app"] = {has_members,
                              {{{"events", 0}, {15, copied("events").promotion_epoch}}}};
        source.log("events").end = 20;
        const auto topic = image().topic("events");
        submit(
            {.action = Action::reverse,
             .reversals = {{"events", topic->id, topic->copy->source_topic_id, {10}, {}, true}}});
    }
};

TEST_F(GroupSyncTest, APositionStaysWithinTheCopyAndRisesWithIt) {
    start();
    source.delayed = {Api::fetch};
    source.log("events").end = 30;
    commit_at_source(25);
    pass(2000);
    EXPECT_EQ(position(), 10);
    source.delayed.clear();
    EXPECT_TRUE(within(2000, [&] { return position() == 25; }));
}

TEST_F(GroupSyncTest, AFailedCommitIsReportedAndRetried) {
    home.failing = {Api::offset_commit};
    commit_at_source(4);
    start();
    EXPECT_THAT(sync_error("groups"), HasSubstr("can't be committed here"));
    home.failing.clear();
    EXPECT_TRUE(within(1500, [&] { return position() == 4 && sync_error("groups").empty(); }));
}

TEST_F(GroupSyncTest, ABrokerThatMayHaveMissedACutOverCommitsNothing) {
    start();
    commit_at_source(4);
    controller_faults.is_down = true;
    pass(2000);
    EXPECT_EQ(position(), -1);
    controller_faults = {.entries_ahead = 1};
    pass(12'000);
    EXPECT_EQ(position(), -1);
    controller_faults = {};
    EXPECT_TRUE(within(12'000, [&] { return position() == 4; }));
}

TEST_F(GroupSyncTest, ASyncThatBeganBeforeAFailoverDoesNotReplaceAConsumersCommit) {
    start();
    commit_at_source(4);
    delay_next(home, Api::offset_fetch);
    act(Action::failover, Topics{"events"});
    home.groups["app"].positions[{"events", 0}] = {9};
    home.delayed.clear();
    pass(2000);
    EXPECT_EQ(position(), 9);
}

TEST_F(GroupSyncTest, APositionInCutRecordsIsSetBackOnceItsMembersHaveLeft) {
    commit_at_source(7);
    undo_drill(/*has_members=*/true);
    pass(2000);
    EXPECT_EQ(position(), 15);
    EXPECT_THAT(sync_error("groups"), HasSubstr(links::cut_positions_note));
    home.groups["app"].has_members = false;
    pass(2000);
    EXPECT_EQ(position(), 7);
    source.is_down = true;
    pass(2000);
    EXPECT_EQ(sync_error("groups"), "connection refused");
}

TEST_F(GroupSyncTest, APositionInCutRecordsIsStillReportedOnceTheSourceIsGone) {
    undo_drill(/*has_members=*/true);
    pass(2000);
    source.is_down = true;
    pass(2000);
    EXPECT_EQ(sync_error("groups"),
              std::string(links::cut_positions_note) + ": app; connection refused");
}

TEST_F(GroupSyncTest, AGroupReturnsToTheCutOnlyIfTheSourceIsKnownToLackIt) {
    source.failing = {Api::list_groups};
    undo_drill(/*has_members=*/false);
    pass(2000);
    EXPECT_EQ(position(), 15);
    source.failing.clear();
    EXPECT_TRUE(within(2000, [&] { return position() == 10; }));
}

TEST_F(GroupSyncTest, APositionInCutRecordsDelaysAPromotion) {
    undo_drill(/*has_members=*/true);
    alter({{"promote.quiet.ms", "0"}});
    act(Action::promote);
    pass(3000);
    EXPECT_THAT(sync_error("promotion"), HasSubstr(links::cut_positions_note));
    home.groups["app"].has_members = false;
    EXPECT_TRUE(within(2000, [&] { return state("events") == State::writable; }));
    EXPECT_EQ(position(), 10);
}

}  // namespace
}  // namespace broker::linking
