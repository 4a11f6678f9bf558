#include "broker/console/timeline.h"

#include <gmock/gmock.h>

#include "broker/console/testing.h"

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

}  // namespace
}  // namespace broker::console
