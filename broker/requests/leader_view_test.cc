#include "broker/requests/leader_view.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

class LeaderViewTest : public testing::Test {
  protected:
    static constexpr base::TopicId kLedByLost{1, 1}, kOther{2, 2};
    const LostLeader frozen{
        .id = base::BrokerId{1},
        .replaced_at = 7,
        .topics = std::make_shared<const std::set<base::TopicId>>(std::set{kLedByLost})};
    LeaderView view;
};

TEST_F(LeaderViewTest, IsStaleOnlyIfTheLostLeaderWasNamed) {
    view.on_leader_named(base::BrokerId{2}, 50);
    view.on_leader_lost(frozen, 100);
    EXPECT_FALSE(view.stale());
    view.on_leader_named(frozen.id, 50);
    view.on_refreshed(6);
    view.on_leader_lost(frozen, 100);
    EXPECT_TRUE(view.stale());
}

TEST_F(LeaderViewTest, IsFreshIfTheClientHasSeenTheSuccessors) {
    view.on_leader_named(frozen.id, 50);
    view.on_refreshed(7);
    view.on_leader_lost(frozen, 100);
    view.on_topic_used(kLedByLost, 100);
    EXPECT_FALSE(view.stale());
}

TEST_F(LeaderViewTest, AKilledLeaderMisleadsOnlyClientsThatWereJustSentThere) {
    const LostLeader killed{.id = frozen.id, .named_since = 80, .replaced_at = 7};
    view.on_leader_named(killed.id, 50);
    view.on_leader_lost(killed, 100);
    view.on_topic_used(kLedByLost, 100);
    EXPECT_FALSE(view.stale());
    view.on_leader_named(killed.id, 90);
    view.on_leader_lost(killed, 100);
    EXPECT_TRUE(view.stale());
}

TEST_F(LeaderViewTest, BecomesStaleByUsingATopicOfTheLostLeader) {
    view.on_leader_lost(frozen, 100);
    view.on_topic_used(kOther, 101);
    EXPECT_FALSE(view.stale());
    view.on_topic_used(kLedByLost, 102);
    EXPECT_TRUE(view.stale());
}

TEST_F(LeaderViewTest, StopsWatchingAfterARefreshOrTheClientsTimeout) {
    view.on_leader_lost(frozen, 100);
    view.on_refreshed(7);
    EXPECT_FALSE(view.watches_topics());

    LeaderView idle;
    idle.on_leader_lost(frozen, 100);
    idle.on_topic_used(kLedByLost, 100 + LeaderView::kWatchMs);
    EXPECT_FALSE(idle.stale());
    EXPECT_FALSE(idle.watches_topics());
}

TEST_F(LeaderViewTest, APinnedViewNeverBecomesStale) {
    view.pin();
    view.on_leader_named(frozen.id, 50);
    view.on_leader_lost(frozen, 100);
    view.mark_stale();
    EXPECT_FALSE(view.stale());
}

TEST_F(LeaderViewTest, OnlyTheMoveOfTheLastWrittenPartitionCounts) {
    std::set<base::TopicPartition> led{{kOther, 0}, {kOther, 1}, {kOther, 2}, {kOther, 3}};
    const auto move = [&](base::PartitionIndex index) {
        led.erase({kOther, index});
        return view.on_leaders_moved([&](const auto& id) { return led.contains(id); });
    };
    view.on_written({kOther, 1});
    view.on_written({kOther, 2});
    EXPECT_FALSE(move(0));
    EXPECT_FALSE(move(1)) << "the client still needs its connection for partition 2";
    EXPECT_TRUE(move(2));
    EXPECT_FALSE(move(3));
}

}  // namespace
}  // namespace broker
