#include "broker/console/timeline.h"

#include <gmock/gmock.h>

#include "broker/console/testing.h"
#include "common/config/balancer_options.h"
#include "common/metadata/features.h"

namespace broker::console {
namespace {

using testing::ElementsAre;

std::vector<std::string> texts(const Json& entry) {
    std::vector<std::string> out;
    for (const auto& change : entry["changes"]) out.push_back(change["text"].get<std::string>());
    return out;
}

TEST(ConsoleTimelineTest, ReportsTheEffectsAndCauseOfAFailure) {
    TestCluster cluster;
    cluster.add_topic("orders", 1, 30);
    Timeline timeline(1000);
    const auto& lost = cluster.fail_last_broker(1);
    timeline.apply(*cluster.image, lost, 5000);
    const auto json = timeline.json(6000);
    EXPECT_EQ(json["since"], 1000);
    ASSERT_EQ(json["entries"].size(), 1u);
    const auto& entry = json["entries"][0];
    EXPECT_EQ(entry["at"], 5000);
    EXPECT_THAT(
        texts(entry),
        ElementsAre("Broker 2 is out of service: it does not answer, or stands still",
                    "30 partitions: leader 2 → 1, as broker 2 is out of service",
                    "30 partitions: broker 2 is no longer in sync, as it is out of service"));
    EXPECT_EQ(entry["partitions"], 30);
    ASSERT_EQ(entry["examples"].size(), Timeline::max_examples);
    EXPECT_EQ(entry["examples"][0], "orders-0: leader 2 → 1, in sync 2,1,0 → 1,0");
}

TEST(ConsoleTimelineTest, IgnoresNewTopics) {
    TestCluster cluster;
    Timeline timeline(0);
    const auto& created = cluster.change([](metadata::Delta& delta) {
        TestCluster::replay(delta, metadata::topic_record("a", {1, 1}));
        TestCluster::replay(delta,
                            metadata::partition_record({1, 1}, {.replicas = {TestCluster::b0},
                                                                .isr = {TestCluster::b0},
                                                                .leader = TestCluster::b0}));
    });
    timeline.apply(*cluster.image, created, 1);
    EXPECT_TRUE(timeline.json(2)["entries"].empty());
}

TEST(ConsoleTimelineTest, MergesConsecutiveChangesIntoOneEntry) {
    TestCluster cluster;
    cluster.add_topic("a", 1, 3);
    cluster.fail_last_broker(1);
    Timeline timeline(0);
    for (size_t i = 0; i < 3; ++i) {
        const auto& joined = cluster.change([&](metadata::Delta& delta) {
            auto row = *cluster.image->topic({1, 1})->partitions[i];
            row.isr.push_back(TestCluster::b2);
            TestCluster::replay(delta, metadata::partition_record({1, 1}, row));
        });
        timeline.apply(*cluster.image, joined, static_cast<int64_t>(1000 * i));
    }
    const auto entries = timeline.json(3000)["entries"];
    ASSERT_EQ(entries.size(), 1u);
    EXPECT_THAT(texts(entries[0]), ElementsAre("3 partitions: broker 2 is back in sync"));
    EXPECT_EQ(entries[0]["until"], 2000);
}

TEST(ConsoleTimelineTest, KeepsAnHourAndBoundsTheEntries) {
    Timeline timeline(0);
    timeline.set_controller(0, 0);  // the first controller is not a change
    for (int i = 1; i <= 1000; ++i) timeline.set_controller(i, i);
    auto json = timeline.json(1000);
    EXPECT_EQ(json["entries"].size(), Timeline::max_entries);
    EXPECT_THAT(texts(json["entries"][0]), ElementsAre("Node 1000 is the active controller"));
    timeline.set_controller(-1, Timeline::retention_ms + 990);
    json = timeline.json(Timeline::retention_ms + 990);
    EXPECT_EQ(json["since"], 990);
    EXPECT_EQ(json["entries"].size(), 12u);
    EXPECT_EQ(json["entries"][0]["changes"][0]["level"], "bad");
}

/// One partition on brokers 0 and 1, in a cluster with a balancer.
class ConsoleMovesTest : public testing::Test {
  protected:
    static constexpr base::BrokerId b0{0}, b1{1}, b2{2};

    ConsoleMovesTest() {
        cluster.change([&](metadata::Delta& delta) {
            TestCluster::replay(delta, metadata::feature_record(metadata::kMetadataVersion,
                                                                metadata::kLevelWithBalancer));
            TestCluster::replay(delta, metadata::topic_record("t", {1, 1}));
            TestCluster::replay(delta, metadata::partition_record({1, 1}, at_rest));
        });
    }
    void set(const metadata::Partition& row, base::TimestampMs now = 0) {
        const auto& changed = cluster.change([&](metadata::Delta& delta) {
            TestCluster::replay(delta, metadata::partition_record({1, 1}, row));
        });
        timeline.apply(*cluster.image, changed, now);
    }
    void set_option(const char* name, const std::optional<std::string>& value) {
        const auto& changed = cluster.set_option(b2, name, value);
        timeline.apply(*cluster.image, changed, 0);
    }
    Json entries(base::TimestampMs now = 0) { return timeline.json(now)["entries"]; }

    const metadata::Partition at_rest{.replicas = {b0, b1}, .isr = {b0, b1}, .leader = b0};
    const metadata::Partition moving{.replicas = {b2, b1, b0},
                                     .isr = {b0, b1},
                                     .adding_replicas = {b2},
                                     .removing_replicas = {b0},
                                     .leader = b0,
                                     .move = metadata::MoveReason::broker_leaving};
    TestCluster cluster;
    Timeline timeline{0};
};

TEST_F(ConsoleMovesTest, ShowsAMoveInsteadOfItsIsrAndLeaderChanges) {
    set(moving);
    set({.replicas = {b2, b1}, .isr = {b1, b2}, .leader = b2, .leader_epoch = 1});
    const auto all = entries();
    ASSERT_EQ(all.size(), 1u);
    EXPECT_THAT(texts(all[0]),
                ElementsAre("1 partition: a replica began to move, because its broker is leaving",
                            "1 partition: a replica has moved, because its broker is leaving"));
    EXPECT_EQ(all[0]["examples"], Json::array({"t-0: move 0 → 2 begun (broker-leaving)",
                                               "t-0: move 0 → 2 finished (broker-leaving)"}));
}

TEST_F(ConsoleMovesTest, ShowsAFailureDuringAMove) {
    set(moving);
    auto shrunk = moving;
    shrunk.isr = {b1};
    shrunk.leader = b1;
    set(shrunk);
    EXPECT_THAT(texts(entries()[0]),
                ElementsAre("1 partition: leader 0 → 1",
                            "1 partition: broker 0 is no longer in sync, as it fell behind"));
}

TEST_F(ConsoleMovesTest, MergesThousandsOfMovesIntoAnEntryPerMinute) {
    for (int64_t now = 0; now < 2 * Timeline::moves_window_ms; now += 100) {
        set(moving, now);
        set(at_rest, now);
    }
    const auto all = entries(2 * Timeline::moves_window_ms);
    ASSERT_EQ(all.size(), 2u);
    EXPECT_EQ(all[0]["examples"].size(), Timeline::max_move_examples);
    EXPECT_EQ(texts(all[0]).back(),
              "600 partitions: cancelled a move that began because its broker is leaving");
}

TEST_F(ConsoleMovesTest, DistinguishesTheBalancersLeadersFromAnOperators) {
    set({.replicas = {b1, b0}, .isr = {b0, b1}, .leader = b1});
    EXPECT_EQ(entries()[0]["examples"][0], "t-0: preferred leader 0 → 1");
    set({.replicas = {b0, b1}, .isr = {b0, b1}, .leader = b0, .pinned = true});
    const auto all = entries();
    ASSERT_EQ(all.size(), 2u);
    EXPECT_THAT(texts(all[0]), ElementsAre("1 partition: leader 1 → 0, the preferred one"));
}

TEST_F(ConsoleMovesTest, ShowsLeavingAndCordonedBrokers) {
    set_option(config::broker_leaving, "true");
    set_option(config::broker_leaving, std::nullopt);
    set_option(config::cordoned_log_dirs, "*");
    const auto all = entries();
    ASSERT_EQ(all.size(), 3u);
    EXPECT_THAT(texts(all[2]),
                ElementsAre("Broker 2 is leaving: its replicas move to other brokers"));
    EXPECT_THAT(texts(all[1]), ElementsAre("Broker 2 is no longer leaving"));
    EXPECT_THAT(texts(all[0]), ElementsAre("Broker 2 is cordoned: it gets no new replicas"));
}

}  // namespace
}  // namespace broker::console
