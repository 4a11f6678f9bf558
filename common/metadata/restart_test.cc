#include "common/metadata/restart.h"

#include <gmock/gmock.h>

#include "common/metadata/delta.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"

namespace metadata {
namespace {

using base::BrokerId;
using Ids = std::vector<BrokerId>;

constexpr BrokerId b0{0}, b1{1}, b2{2};

/// Three brokers, so that min.insync.replicas is 2 where nobody says otherwise.
class RestartTest : public testing::Test {
  protected:
    RestartTest() {
        for (const auto id : {b0, b1, b2}) {
            Broker broker;
            broker.id = id;
            broker.fenced = false;
            replay(broker_record(broker));
        }
    }

    void add(const std::string& topic, std::vector<Partition> partitions) {
        const base::TopicId id{1, ++topics_};
        replay(topic_record(topic, id));
        for (size_t i = 0; i < partitions.size(); ++i) {
            partitions[i].index = static_cast<int32_t>(i);
            replay(partition_record(id, partitions[i]));
        }
    }
    void replay(const v1::Record& record) {
        const auto status = delta_.replay(record);
        ASSERT_TRUE(status.ok()) << status;
    }
    RestartCheck check(BrokerId id) { return check_restart(*delta_.apply(), {}, id); }

    Delta delta_{Image::empty()};

  private:
    uint64_t topics_ = 0;
};

TEST_F(RestartTest, TellsWhatBlocksIt) {
    add("a", {{.replicas = {b0, b1, b2}, .isr = {b0, b1, b2}, .leader = b0},
              {.replicas = {b0, b1, b2}, .isr = {b0, b1}, .leader = b0},
              {.replicas = {b0, b1, b2}, .isr = {b0, b2}, .leader = b0}});
    add("b", {{.replicas = {b1}, .isr = {b1}, .leader = b1}});
    const auto found = check(b1);
    ASSERT_EQ(found.blocked_by.size(), 1u);
    EXPECT_EQ(found.blocked_by[0].topic, "a");
    EXPECT_EQ(found.blocked_by[0].partition, 1);
    EXPECT_EQ(found.blocked_by[0].isr, (Ids{b0, b1}));
    EXPECT_EQ(found.blocked_by[0].min_isr, 2);
    EXPECT_EQ(found.unreplicated, 1);
    EXPECT_EQ(check(b0).blocked_by.size(), 2u);
    EXPECT_EQ(check(b0).unreplicated, 0);
}

TEST_F(RestartTest, GoesByTheTopicsOwnMinimum) {
    add("one", {{.replicas = {b0, b1}, .isr = {b0, b1}, .leader = b0}});
    EXPECT_EQ(check(b0).blocked_by.size(), 1u);
    replay(topic_config_record("one", "min.insync.replicas", "1"));
    EXPECT_TRUE(check(b0).blocked_by.empty());
}

TEST_F(RestartTest, CountsPartitionsByTheirState) {
    add("a", {{.replicas = {b0, b1, b2}, .isr = {b0, b1, b2}, .leader = b0},
              {.replicas = {b0, b1, b2}, .isr = {b0, b1}, .leader = b1},
              {.replicas = {b0, b1, b2}, .isr = {b1}, .leader = b1},
              {.replicas = {b0, b1}, .isr = {}, .leader = kNoBroker},
              {.replicas = {b0, b1, b2},
               .isr = {b0, b1},
               .adding_replicas = {b2},
               .removing_replicas = {b1},
               .leader = b0}});
    const auto image = delta_.apply();
    const auto all = count_partitions(*image, {});
    EXPECT_EQ(all.partitions, 5u);
    EXPECT_EQ(all.offline, 1u);
    EXPECT_EQ(all.under_replicated, 3u) << "a replica that a move adds is not missed";
    EXPECT_EQ(all.under_min_isr, 2u);
    EXPECT_EQ(all.at_min_isr, 2u);
    EXPECT_EQ(all.reassigned, 1u);
    EXPECT_EQ(all.led_by_stand_in, 2u);
    const auto led = count_partitions(*image, {}, b0);
    EXPECT_EQ(led.partitions, 2u);
    EXPECT_EQ(led.under_replicated, 0u);
}

}  // namespace
}  // namespace metadata
