#include "broker/console/charts.h"

#include <gmock/gmock.h>

#include "broker/console/testing.h"

namespace broker::console {
namespace {

class ConsoleChartsTest : public testing::Test {
  protected:
    static constexpr base::TopicPartition first{{1, 2}, 0}, second{{1, 2}, 1};

    /// The group billing is 7 and 3 records behind.
    ConsoleChartsTest() {
        cluster.add_topic("__consumer_offsets", 1, 1);
        cluster.add_topic("orders", 2, 2);
        sample.offsets_partitions = {0};
        sample.groups = {{"billing", 0, {{first, 3}, {second, 17}}}};
        sample.high_watermarks = {{first, 10}, {second, 20}};
    }
    /// Advances the clock, adds a sample, and returns the new point.
    Json step(base::InstantMs after_ms = Charts::interval_ms, bool stale = false) {
        now += after_ms;
        charts.add(sample, *cluster.image, stale, now);
        return charts.json(now)["points"].back();
    }
    Json group(const std::string& name = "billing") const {
        return charts.group_json(
            name, [](const std::string&) { return true; }, now);
    }
    void change(const base::TopicPartition& id, void (*edit)(metadata::Partition&)) {
        cluster.change([&](metadata::Delta& delta) {
            auto row = *cluster.image->partition(id);
            edit(row);
            TestCluster::replay(delta, metadata::partition_record(id.topic, row));
        });
    }

    TestCluster cluster;
    Charts charts{TestCluster::b0};
    Sample sample;
    base::InstantMs now = 0;
};

TEST_F(ConsoleChartsTest, RatesAndLatencyCoverOneInterval) {
    sample.bytes_in = 1'000'000;
    sample.produce_us.add(900'000);
    EXPECT_TRUE(step()["bytes_in"].is_null()) << "one sample gives no rate";
    sample.bytes_in += 30'000;
    sample.produce_us.add(7);
    const auto busy = step();
    EXPECT_EQ(busy["bytes_in"], 2000);
    EXPECT_EQ(busy["produce_p99_us"], 7);
    const auto idle = step();
    EXPECT_EQ(idle["bytes_in"], 0);
    EXPECT_TRUE(idle["produce_p99_us"].is_null()) << "no request has a latency";
}

TEST_F(ConsoleChartsTest, StagesThatNoBatchPassedHaveNoValue) {
    step();
    const metrics::ProduceTimes::Time end(std::chrono::microseconds(7));
    sample.produce_stages.add(
        metrics::ProduceTimes{.appended = end, .committed = end, .returned = end});
    const auto point = step();
    EXPECT_EQ(point["append_p99_us"], 7);
    EXPECT_TRUE(point.at("sync_p99_us").is_null());
    EXPECT_TRUE(step().at("append_p99_us").is_null());
}

TEST_F(ConsoleChartsTest, MissedSamplesLeaveAGap) {
    step();
    EXPECT_TRUE(step(4 * Charts::interval_ms)["bytes_out"].is_null());
    EXPECT_EQ(step()["bytes_out"], 0);
}

TEST_F(ConsoleChartsTest, LagIsUnknownRatherThanTooSmall) {
    EXPECT_EQ(step()["lag"], 10);
    EXPECT_TRUE(step(Charts::interval_ms, true)["lag"].is_null()) << "stale metadata";
    sample.offsets_partitions.clear();
    EXPECT_TRUE(step()["lag"].is_null()) << "the offsets are not replayed";
    sample.offsets_partitions = {0};
    change(second, [](metadata::Partition& row) { row.isr = {TestCluster::b2}; });
    EXPECT_TRUE(step()["lag"].is_null()) << "this broker's replica is out of sync";
    change(second, [](metadata::Partition& row) {
        row.isr = {TestCluster::b0};
        row.leader = metadata::kNoBroker;
    });
    EXPECT_TRUE(step()["lag"].is_null()) << "a partition is offline";
    EXPECT_EQ(group()["points"].size(), 1);
}

TEST_F(ConsoleChartsTest, ReportsWhenLagOmitsPartitionsOfOtherBrokers) {
    step();
    EXPECT_EQ(charts.json(now)["lag_covers_cluster"], true);
    change(second, [](metadata::Partition& row) { row.replicas = row.isr = {TestCluster::b2}; });
    EXPECT_EQ(step()["lag"], 7);
    EXPECT_EQ(charts.json(now)["lag_covers_cluster"], false);
    EXPECT_EQ(group()["partitions"], 2);
    EXPECT_EQ(group()["local_partitions"], 1);
}

TEST_F(ConsoleChartsTest, HidesTheLagInTopicsThatTheUserMayNotDescribe) {
    step();
    const monitor::Sees nothing = [](const std::string&) { return false; };
    EXPECT_EQ(charts.group_json("billing", nothing, now)["points"], Json::array());
}

TEST_F(ConsoleChartsTest, KeepsAnHourAndBoundsTheGroups) {
    for (size_t i = 0; i < Charts::max_groups; ++i)
        sample.groups.push_back({std::to_string(i), 0, {{first, 9}}});
    const auto last = sample.groups.back();
    EXPECT_EQ(step()["lag"], 10 + Charts::max_groups);
    EXPECT_EQ(group(last.name)["points"], Json::array());
    sample.groups = {last};
    for (int i = 0; i < 500; ++i) charts.add(sample, *cluster.image, false, now += 15'000);
    EXPECT_EQ(charts.json(now)["points"].size(), 241);
    EXPECT_EQ(group()["points"], Json::array());
    EXPECT_EQ(group(last.name)["points"].size(), 241);
}

}  // namespace
}  // namespace broker::console
