#include "broker/replicas/assignments.h"

#include <gtest/gtest.h>

#include "common/metadata/link.h"
#include "common/metadata/link_records.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

using base::BrokerId;

constexpr base::TopicId kAssignedTopic{1, 2};
constexpr BrokerId kAssignee{1};

class AssignmentsTest : public testing::Test {
  protected:
    AssignmentsTest() {
        for (const int id : {1, 2, 3}) {
            metadata::Broker broker;
            broker.id = {id};
            decide({metadata::broker_record(broker)});
            if (id != 3) decide({fencing(id, false)});
        }
        metadata::Partition p;
        p.replicas = p.isr = {{1}, {3}};
        p.leader = {1};
        p.leader_epoch = 4;
        p.partition_epoch = 6;
        decide({metadata::topic_record("t", kAssignedTopic),
                metadata::partition_record(kAssignedTopic, p)});
    }
    void decide(std::vector<metadata::v1::Record> records) {
        delta = std::make_shared<metadata::Delta>(image);
        for (const auto& record : records) ASSERT_TRUE(delta->replay(record).ok());
        image = delta->apply({image->position().index + 1, 1});
    }
    bool concerned() const {
        const base::TopicPartition id{kAssignedTopic, 0};
        const Concerns concerns(*image, *delta, kAssignee);
        const bool concerned = concerns.concerns(id, *image->partition(id));
        EXPECT_TRUE(concerns.any() || !concerned);
        return concerned;
    }
    metadata::v1::Record fencing(int id, bool fenced) {
        return metadata::broker_change_record(*image->broker({id}), fenced, std::nullopt);
    }

    metadata::ImagePtr image = metadata::Image::empty();
    std::shared_ptr<metadata::Delta> delta;
};

TEST_F(AssignmentsTest, AllOfItIsOfOneImage) {
    const config::Configs statics;
    const config::ConfigView configs(*image, kAssignee, statics);
    const auto topic = image->topic(kAssignedTopic);
    const auto got = assignment(*image, configs, *topic, *topic->partition(0), kAssignee);
    EXPECT_EQ(got.row.epoch, 4);
    EXPECT_EQ(got.row.version, topic->partition(0)->partition_epoch);
    EXPECT_EQ(got.row.leader, kAssignee);
    EXPECT_EQ(got.min_isr, 2) << "a cluster of three, and two replicas";
    ASSERT_EQ(got.brokers.size(), 2u);
    EXPECT_EQ(got.brokers.at({1}).epoch, image->broker({1})->epoch);
    EXPECT_TRUE(got.brokers.at({1}).active);
    EXPECT_FALSE(got.brokers.at({3}).active);
}

TEST_F(AssignmentsTest, APausedCopyIsReadOnlyAndKeepsItsEpochs) {
    const metadata::Link link{.name = "old", .id = {3, 4}};
    decide(
        {metadata::link_record(link),
         metadata::copy_record(kAssignedTopic, {link.name, link.id, {}, base::CopyState::paused}),
         metadata::copied_partition_record(kAssignedTopic, 0,
                                           {.reversal_epoch = 3, .reversal_offset = 70})});
    const config::Configs statics;
    const config::ConfigView configs(*image, kAssignee, statics);
    const auto topic = image->topic(kAssignedTopic);
    const auto got = assignment(*image, configs, *topic, *topic->partition(0), kAssignee).copy;
    EXPECT_EQ(got.mode, replica::Copy::Mode::copying);
    EXPECT_EQ(got.link, "old");
    EXPECT_EQ(got.reversal_epoch, 3);
    EXPECT_EQ(got.reversal_offset, 70);
    EXPECT_FALSE(got.follows_start) << "a reversed topic keeps its own retention";
}

TEST_F(AssignmentsTest, ACopyFollowsTheStartAndAFullListOfTornTransactionsCoversAllProducers) {
    const metadata::Link link{.name = "old", .id = {3, 4}};
    decide(
        {metadata::link_record(link), metadata::copy_record(kAssignedTopic, {link.name, link.id})});
    const auto assigned = [this](const metadata::CopiedPartition& partition) {
        decide({metadata::copied_partition_record(kAssignedTopic, 0, partition)});
        const config::Configs statics;
        const config::ConfigView configs(*image, kAssignee, statics);
        const auto topic = image->topic(kAssignedTopic);
        return assignment(*image, configs, *topic, *topic->partition(0), kAssignee).copy;
    };
    EXPECT_TRUE(assigned({}).follows_start);
    metadata::CopiedPartition reversed{.reversal_epoch = 3, .reversal_offset = 70};
    for (int64_t id = 0; id < 15; ++id) reversed.torn.push_back({id, 2 * id});
    EXPECT_EQ(assigned(reversed).torn.size(), 15U);
    reversed.torn.push_back({15, 40});
    EXPECT_EQ(assigned(reversed).torn.at(-1), 40);
}

TEST_F(AssignmentsTest, AChangedBrokerConcernsThePartitionsOfWhichItHasAReplica) {
    decide({fencing(2, true)});
    EXPECT_FALSE(concerned());
    decide({fencing(3, false)});
    EXPECT_TRUE(concerned());
    decide({fencing(1, true)});
    EXPECT_TRUE(concerned());
}

TEST_F(AssignmentsTest, MinIsrMayChangeWithTheTopicTheBrokersOptionsAndTheSizeOfTheCluster) {
    decide({metadata::topic_config_record("t", "min.insync.replicas", "1")});
    EXPECT_TRUE(concerned());
    decide({metadata::broker_config_record({-1}, "min.insync.replicas", "1")});
    EXPECT_TRUE(concerned());
    metadata::Broker fourth;
    fourth.id = {4};
    decide({metadata::broker_record(fourth)});
    EXPECT_TRUE(concerned());
}

}  // namespace
}  // namespace broker
