#include "broker/replicas/throttles.h"

#include <gtest/gtest.h>

#include "common/metadata/records.h"

namespace broker {
namespace {

using base::BrokerId;
using replication::streams::Throttles;

constexpr base::TopicId kTopic{1, 2};
constexpr BrokerId kSelf{1};
const std::string kLeaders = "leader.replication.throttled.replicas";
const std::string kFollowers = "follower.replication.throttled.replicas";
const std::string kLeaderRate = "leader.replication.throttled.rate";
const std::string kFollowerRate = "follower.replication.throttled.rate";

/// Partition 0 is led by broker 1, partition 1 by broker 2; broker 3 catches up with both.
class ThrottlesTest : public testing::Test {
  protected:
    ThrottlesTest() {
        std::vector<metadata::v1::Record> records{metadata::topic_record("t", kTopic)};
        for (const int id : {1, 2, 3}) {
            metadata::Broker broker;
            broker.id = {id};
            records.push_back(metadata::broker_record(broker));
        }
        for (const int index : {0, 1}) records.push_back(row(index, {{1}, {2}}));
        decide(std::move(records));
    }
    static metadata::v1::Record row(int index, std::vector<BrokerId> isr) {
        metadata::Partition p;
        p.index = index;
        p.replicas = {{1}, {2}, {3}};
        p.isr = std::move(isr);
        p.leader = {index + 1};
        return metadata::partition_record(kTopic, p);
    }
    /// Whether that throttles something else than before.
    bool decide(const std::vector<metadata::v1::Record>& records) {
        metadata::Delta delta(image);
        for (const auto& record : records) EXPECT_TRUE(delta.replay(record).ok());
        image = delta.apply({image->position().index + 1, 1});
        return throttled.take(*image, delta);
    }
    static metadata::v1::Record topic(const std::string& name, std::optional<std::string> value) {
        return metadata::topic_config_record("t", name, std::move(value));
    }
    static metadata::v1::Record broker(int id, const std::string& name,
                                       std::optional<std::string> value) {
        return metadata::broker_config_record({id}, name, std::move(value));
    }

    const config::Configs statics;
    metadata::ImagePtr image = metadata::Image::empty();
    Throttled throttled{kSelf, statics};
};

TEST_F(ThrottlesTest, ALeaderIsNamedWithItsPartition) {
    EXPECT_FALSE(decide({broker(1, kLeaderRate, "1000")})) << "nothing is named yet";
    EXPECT_TRUE(decide({topic(kLeaders, "0:1,1:1,0:2")}));
    EXPECT_EQ(throttled.now().rate, 1000);
    EXPECT_EQ(throttled.now().partitions, (std::map<base::TopicPartition, Throttles::Of>{
                                              {{kTopic, 0}, {.leader = true, .followers = {}}}}));
    EXPECT_TRUE(decide({topic(kLeaders, "0:2")})) << "another broker, should it lead";
    EXPECT_EQ(throttled.now(), Throttles());
    EXPECT_TRUE(decide({topic(kLeaders, "*")}));
    EXPECT_EQ(throttled.now().partitions.size(), 1u);
    EXPECT_TRUE(decide({broker(1, kLeaderRate, std::nullopt)}));
    EXPECT_EQ(throttled.now().rate, INT64_MAX);
    EXPECT_TRUE(decide({topic(kLeaders, std::nullopt)}));
    EXPECT_EQ(throttled.now(), Throttles());
}

TEST_F(ThrottlesTest, LeadersShareAFollowersRate) {
    EXPECT_TRUE(decide({broker(3, kFollowerRate, "1000"), topic(kFollowers, "0:3,1:3,0:2")}));
    EXPECT_EQ(throttled.now().follower_rates, (std::map<BrokerId, int64_t>{{BrokerId{3}, 500}}));
    EXPECT_EQ(throttled.now().partitions,
              (std::map<base::TopicPartition, Throttles::Of>{
                  {{kTopic, 0}, {.leader = false, .followers = {{3}}}}}))
        << "broker 2 is in sync";
    EXPECT_TRUE(decide({row(1, {{1}, {2}, {3}})})) << "all of it is this leader's";
    EXPECT_EQ(throttled.now().follower_rates.at({3}), 1000);
    EXPECT_TRUE(decide({row(0, {{1}, {2}, {3}})}));
    EXPECT_EQ(throttled.now(), Throttles());
}

TEST_F(ThrottlesTest, AFollowerWithoutARateIsNotHeldBack) {
    EXPECT_TRUE(decide({topic(kFollowers, "*")}));
    EXPECT_EQ(throttled.now().follower_rates.at({3}), INT64_MAX);
    EXPECT_TRUE(decide({broker(-1, kFollowerRate, "7")})) << "of all brokers";
    EXPECT_EQ(throttled.now().follower_rates.at({3}), 3);
}

TEST_F(ThrottlesTest, ATopicThatGoesIsForgotten) {
    EXPECT_TRUE(decide({topic(kLeaders, "*")}));
    EXPECT_TRUE(decide({metadata::remove_topic_record(kTopic)}));
    EXPECT_EQ(throttled.now(), Throttles());
}

TEST_F(ThrottlesTest, TheBalancersMovesShareTheTargetsRateAndOutrunTheirInflow) {
    // Broker 3 is fenced, as while it starts, and copies all the same.
    decide({metadata::broker_config_record(metadata::kNoBroker,
                                           "balancer.throttle.bytes.per.second", "8000")});
    for (const int index : {0, 1}) {
        auto moving = row(index, {{1}, {2}});
        moving.mutable_partition()->add_adding_replicas(3);
        moving.mutable_partition()->set_move(static_cast<uint32_t>(metadata::MoveReason::rack));
        EXPECT_TRUE(decide({moving}));
    }
    EXPECT_EQ(throttled.now().partitions.at({kTopic, 0}).moving_to, std::vector<BrokerId>{{3}});
    EXPECT_EQ(throttled.now().move_rates.at({3}), 4000) << "broker 2 sends the other half";
    EXPECT_TRUE(throttled.set_inflows(*image, {{{kTopic, 0}, 500}}));
    EXPECT_EQ(throttled.now().move_rates.at({3}), 4500);
    EXPECT_TRUE(decide({row(0, {{1}, {2}, {3}})}));
    EXPECT_EQ(throttled.now(), Throttles{});
}

}  // namespace
}  // namespace broker
