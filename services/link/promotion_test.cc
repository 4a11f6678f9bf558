#include "services/link/promotion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "services/link/sync_fixture.h"

namespace links {
namespace {

class PromotionTest : public testing::Test, protected SyncFixture {
  protected:
    static constexpr int64_t quiet_ms = 1000;

    PromotionTest() : orders(add_copy("orders", 2, draining(10))) {
        for (const NamedPartition& partition : {first, second}) {
            ends[partition] = {50, 50};
            positions.copies[partition].end = 50;
        }
    }
    static metadata::Copy draining(base::TimestampMs since) {
        return {.state = base::CopyState::draining,
                .epoch = 3,
                .since_ms = since,
                .drain = {.timeout_ms = 60'000}};
    }
    Promotion promotion() const { return promotions_of(image(), link()).at(0); }
    std::string obstacles_at(base::InstantMs started, base::InstantMs duration = 0) {
        watch.observe(ends, started, started + duration);
        return watch.obstacles(promotion(), positions, quiet_ms).text();
    }
    std::string obstacles_when_quiet() {
        obstacles_at(0);
        return obstacles_at(quiet_ms);
    }

    const base::TopicId orders;
    const NamedPartition first{"orders", 0}, second{"orders", 1};
    std::map<NamedPartition, SourceEnd> ends;
    SyncedPositions positions;
    DrainWatch watch;
};

TEST_F(PromotionTest, WaitsUntilTheSourceHasStoodStill) {
    EXPECT_NE(obstacles_at(0), "");
    EXPECT_NE(obstacles_at(999), "");
    EXPECT_EQ(obstacles_at(1000), "");
}

TEST_F(PromotionTest, ASlowResponseDoesNotCountAsStandingStill) {
    obstacles_at(0, 5000);
    EXPECT_NE(obstacles_at(5100, 5000), "");
}

TEST_F(PromotionTest, NamesThePartitionThatIsStillWrittenEvenIfTheCopyKeepsUp) {
    obstacles_at(0);
    ends[second] = {51, 51};
    positions.copies[second].end = 51;
    EXPECT_EQ(obstacles_at(1000), "still written at the source: orders-1");
    EXPECT_EQ(obstacles_at(1900), "still written at the source: orders-1");
    EXPECT_EQ(obstacles_at(2000), "");
}

TEST_F(PromotionTest, NeedsTheSameEndOnBothSides) {
    positions.copies[first].end = 49;
    positions.copies[second].end = 51;
    EXPECT_EQ(obstacles_when_quiet(),
              "not yet copied to the end: orders-0; shorter at the source than here: orders-1");
    positions.copies.erase(first);
    positions.copies[second].end = -1;
    EXPECT_EQ(obstacles_at(2000), "the end of the copy is unknown: orders-0, orders-1");
}

TEST_F(PromotionTest, WaitsForOpenTransactions) {
    ends[first].last_stable = 40;
    EXPECT_EQ(obstacles_when_quiet(), "a transaction is open at the source: orders-0");
}

TEST_F(PromotionTest, AnUnknownEndStartsTheWaitAgain) {
    obstacles_at(0);
    ends[first] = {.error = "no leader"};
    EXPECT_EQ(obstacles_at(1000), "no leader: orders-0");
    ends[first] = {50, 50};
    EXPECT_NE(obstacles_at(2000), "");
    EXPECT_EQ(obstacles_at(3000), "");
}

TEST_F(PromotionTest, WaitsForTheGroupsOfItsOwnTopics) {
    positions.last_changes = {{"orders", {500, "billing"}}, {"other", {1500, "shipping"}}};
    positions.unsettled["other"].add("unsettled");
    EXPECT_EQ(obstacles_when_quiet(), "groups that still read at the source: billing");
    EXPECT_EQ(obstacles_at(1500), "");
    positions.unsettled["orders"].add("unsettled");
    positions.errors.add("groups can't be listed");
    EXPECT_EQ(obstacles_at(1600), "unsettled; groups can't be listed");
}

TEST_F(PromotionTest, TheTopicsOfOneCommandBelongTogether) {
    add_copy("payments", 1, draining(10));
    add_copy("later", 1, draining(20));
    add_copy("copying", 1);
    const auto promotions = promotions_of(image(), link());
    ASSERT_EQ(promotions.size(), 2U);
    const auto request = completion_of(promotions.back());
    ASSERT_EQ(request.transitions.size(), 2U);
    EXPECT_EQ(request.transitions.front(),
              (kafka::SyncLinkRequest::Transition{orders, 3, kafka::SyncLinkRequest::Step::drained,
                                                  2, ""}));
    EXPECT_EQ(request.promotion, kafka::SyncLinkRequest::Promotion::unchanged);
}

TEST_F(PromotionTest, TheWholeLinkWaitsForEveryTopicThatIsNotCutOver) {
    add_copy("done", 1, {.state = base::CopyState::writable});
    add_copy("resumed", 1);
    metadata::Link promoting = link();
    promoting.state = base::LinkState::promoting;
    cluster.replay({metadata::link_record(promoting)});
    EXPECT_EQ(obstacles_when_quiet(), "not being promoted: resumed");
    EXPECT_EQ(completion_of(promotion()).promotion, kafka::SyncLinkRequest::Promotion::finished);
    EXPECT_EQ(abandonment_of(promotion(), "why").promotion_error, "why");
}

TEST_F(PromotionTest, NamesFailedPartitions) {
    EXPECT_TRUE(failed_partitions(promotion()).empty());
    fail_partition(orders, 1);
    EXPECT_EQ(failed_partitions(promotion()).text(), "copying has failed: orders-1");
}

TEST_F(PromotionTest, ANewSupervisorContinuesTheTimeoutWhateverItsClock) {
    EXPECT_EQ(remaining_ms(promotion(), 20'010), 40'000);
    EXPECT_EQ(remaining_ms(promotion(), -3'600'000), 60'000);
    EXPECT_EQ(remaining_ms(promotion(), 3'600'000), 5000);
}

}  // namespace
}  // namespace links
