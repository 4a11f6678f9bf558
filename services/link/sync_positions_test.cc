#include "services/link/sync_positions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace links {
namespace {

constexpr int64_t kRefreshMs = 60'000;

/// One group in one partition.
class PositionSyncTest : public testing::Test {
  protected:
    /// Runs a sync, and returns the offset that it has committed; -1 if none.
    base::Offset sync(bool commit_succeeds = true) {
        unsettled.clear();
        const auto commit = positions.plan("g", source, home, copies, ++now, unsettled, remarks);
        if (commit.topics.empty()) return -1;
        const auto& row = commit.topics.at(0).partitions.at(0);
        EXPECT_EQ(commit.generation_id_or_member_epoch, -1);
        if (!commit_succeeds) return row.committed_offset;
        home.positions[partition] = {row.committed_offset, row.committed_leader_epoch,
                                     row.committed_metadata.value_or("")};
        positions.on_committed(commit, now);
        return row.committed_offset;
    }
    void consume_here(base::Offset offset, base::LeaderEpoch epoch = 0) {
        home.had_members = true;
        home.positions[partition] = {offset, epoch};
    }

    const NamedPartition partition{"orders", 0};
    PositionSync positions{kRefreshMs};
    Positions source;
    HomeGroup home;
    CopiedRanges copies{{partition, {.end = 1000}}};
    NotesByTopic unsettled;
    Notes remarks;
    base::InstantMs now = 0;
};

TEST_F(PositionSyncTest, CopiesOffsetAndMetadataButNotTheLeaderEpoch) {
    source[partition] = {70, 50, "stream time"};
    EXPECT_EQ(sync(), 70);
    EXPECT_EQ(home.positions[partition].leader_epoch, -1);
    EXPECT_EQ(home.positions[partition].metadata, "stream time");
    EXPECT_EQ(sync(), -1);
    source[partition].metadata = "later";
    EXPECT_EQ(sync(), 70);
}

TEST_F(PositionSyncTest, ZeroIsAPosition) {
    source[partition] = {0};
    EXPECT_EQ(sync(), 0);
}

TEST_F(PositionSyncTest, IgnoresPartitionsThatAreNotCopied) {
    source[{"other", 0}] = {5};
    EXPECT_EQ(sync(), -1);
    EXPECT_TRUE(positions.last_changes().empty());
}

TEST_F(PositionSyncTest, StaysWithinTheCopyAndNeverStepsBackWithItsEnd) {
    source[partition] = {5000};
    EXPECT_EQ(sync(), 1000);
    copies[partition].end = 900;
    EXPECT_EQ(sync(), -1);
    copies[partition].end = 6000;
    EXPECT_EQ(sync(), 5000);
}

TEST_F(PositionSyncTest, AnUnknownEndOrAnOpenTransactionLeavesTheTopicUnsettled) {
    source[partition] = {.offset = -1, .unstable = true};
    EXPECT_EQ(sync(), -1);
    EXPECT_THAT(unsettled.at("orders").text(), testing::HasSubstr("open transaction"));
    source[partition] = {5};
    copies[partition].end = -1;
    EXPECT_EQ(sync(), -1);
    EXPECT_THAT(unsettled.at("orders").text(), testing::HasSubstr("orders-0"));
}

TEST_F(PositionSyncTest, LeavesAGroupWithMembersAlone) {
    source[partition] = {70};
    home.has_members = true;
    EXPECT_EQ(sync(), -1);
    EXPECT_EQ(unsettled.size(), 1U) << "it would start from auto.offset.reset";
    consume_here(10);
    EXPECT_EQ(sync(), -1);
    EXPECT_TRUE(unsettled.empty());
    EXPECT_THAT(remarks.text(), testing::HasSubstr("older positions: g"));
}

TEST_F(PositionSyncTest, FollowsARewindThatHappenedWhileNoSupervisorRan) {
    home.positions[partition] = {500};
    source[partition] = {20};
    EXPECT_EQ(sync(), 20);
}

TEST_F(PositionSyncTest, KeepsThePlaceOfAGroupThatHasMovedHere) {
    source[partition] = {70};
    consume_here(500, -1);
    EXPECT_EQ(sync(), -1);
    now += kRefreshMs;
    EXPECT_EQ(sync(), -1);
    home = {.positions = {{partition, {500, 3}}}};  // assigns its partitions itself
    EXPECT_EQ(sync(), -1);
}

TEST_F(PositionSyncTest, KeepsThePlaceOfAConsumerWithoutMembershipOrEpoch) {
    source[partition] = {50};
    EXPECT_EQ(sync(), 50);
    home.positions[partition] = {80};
    EXPECT_EQ(sync(), -1);
    EXPECT_THAT(remarks.text(), testing::HasSubstr("keep their place"));
}

TEST_F(PositionSyncTest, OverridesATrialHereOnceTheGroupMovesAtTheSource) {
    source[partition] = {70};
    EXPECT_EQ(sync(), 70);
    consume_here(500);
    source[partition] = {80};
    EXPECT_EQ(sync(/*commit_succeeds=*/false), 80);
    EXPECT_EQ(sync(), 80);
    consume_here(600);
    EXPECT_EQ(sync(), -1);
}

TEST_F(PositionSyncTest, CommitsAgainBeforeAPositionExpires) {
    source[partition] = {70};
    EXPECT_EQ(sync(), 70);
    now += kRefreshMs;
    EXPECT_EQ(sync(), 70);
    EXPECT_EQ(sync(), -1);
}

TEST_F(PositionSyncTest, DoesNotSetAShareGroupsStartOffsetAgain) {
    home.is_share_group = true;
    source[partition] = {70};
    EXPECT_EQ(sync(), 70);
    now += kRefreshMs;
    EXPECT_EQ(sync(), -1);
}

TEST_F(PositionSyncTest, AfterAReversalNoPositionStaysBeyondTheEndOfTheCopy) {
    copies[partition] = {.end = 110, .cut = {{100, 4}}};
    consume_here(150, 3);
    source[partition] = {300};
    EXPECT_EQ(sync(), 110) << "after a failover it would skip the records from 110 to 149";
}

TEST_F(PositionSyncTest, AfterAReversalTheSourcesPositionReplacesTheOldOne) {
    copies[partition].cut = {100, 4};
    consume_here(150, 3);
    source[partition] = {90};
    EXPECT_EQ(sync(), 90);
    source[partition] = {300};
    EXPECT_EQ(sync(), 300);
    source.clear();
    EXPECT_EQ(sync(), -1);
}

TEST_F(PositionSyncTest, AfterAReversalAPositionInCutRecordsReturnsToTheCut) {
    copies[partition].cut = {100, 4};
    consume_here(150, 4);
    EXPECT_EQ(sync(), -1) << "it has read their replacements";
    consume_here(150, 3);
    EXPECT_EQ(sync(), 100);
}

TEST_F(PositionSyncTest, RemembersWhenAPositionLastChanged) {
    source[partition] = {70};
    sync();
    sync();
    EXPECT_EQ(positions.last_changes().at("orders").at, 1);
    source[partition] = {71};
    sync();
    EXPECT_EQ(positions.last_changes().at("orders").at, 3);
    EXPECT_EQ(positions.last_changes().at("orders").group, "g");
}

TEST_F(PositionSyncTest, APositionInCutRecordsIsSetBackOnceADeadMemberHasExpired) {
    copies[partition].cut = {100, 4};
    source[partition] = {120};
    for (const base::LeaderEpoch epoch : {3, -1}) {
        positions.retain({});
        consume_here(200, epoch);
        home.has_members = true;
        EXPECT_EQ(sync(), -1);
        EXPECT_EQ(sync(), -1);
        EXPECT_THAT(unsettled["orders"].text(), testing::HasSubstr(cut_positions_note));
        home.has_members = false;
        EXPECT_EQ(sync(), 120);
        EXPECT_TRUE(unsettled.empty());
    }
}

TEST_F(PositionSyncTest, AMemberThatCommitsAfterAReversalKeepsItsPlace) {
    copies[partition].cut = {100, 4};
    home.has_members = true;
    consume_here(200, -1);
    sync();
    consume_here(210, -1);
    sync();
    EXPECT_TRUE(unsettled.empty());
    home.has_members = false;
    EXPECT_EQ(sync(), -1);
}

}  // namespace
}  // namespace links
