#include "broker/requests/resolve.h"

#include <gtest/gtest.h>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

using base::BrokerId;
using kafka::ErrorCode;

constexpr base::TopicId kResolvedTopic{1, 2};

/// Broker 1 leads in epoch 4, 2 follows, 3 has no replica.
class ResolveTest : public testing::Test {
  protected:
    ResolveTest() {
        metadata::Partition p;
        p.replicas = p.isr = {{1}, {2}};
        p.leader = {1};
        p.leader_epoch = 4;
        metadata::Delta delta(metadata::Image::empty());
        for (const auto& record : {metadata::topic_record("t", kResolvedTopic),
                                   metadata::partition_record(kResolvedTopic, p)})
            EXPECT_TRUE(delta.replay(record).ok());
        image = delta.apply({1, 1});
    }
    ErrorCode at(int broker, base::LeaderEpoch asked) const {
        return resolve(*image, *image, {"t", {}, false}, 0, BrokerId{broker}, asked).error;
    }

    metadata::ImagePtr image;
};

TEST_F(ResolveTest, WhoHasAReplicaTellsOfAnotherEpochFirst) {
    for (const auto epoch : {-1, 3, 4, 5})
        EXPECT_EQ(at(1, epoch), ErrorCode::none) << "the partition itself tells";
    EXPECT_EQ(at(2, -1), ErrorCode::not_leader_or_follower);
    EXPECT_EQ(at(2, 3), ErrorCode::fenced_leader_epoch);
    EXPECT_EQ(at(2, 4), ErrorCode::not_leader_or_follower);
    EXPECT_EQ(at(2, 5), ErrorCode::unknown_leader_epoch);
    for (const auto epoch : {-1, 3, 4, 5})
        EXPECT_EQ(at(3, epoch), ErrorCode::not_leader_or_follower);
}

TEST_F(ResolveTest, WhatIsNotThereHasNoEpoch) {
    EXPECT_EQ(resolve(*image, *image, {"t", {}, false}, 1, BrokerId{2}, 3).error,
              ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(resolve(*image, *image, {"u", {}, false}, 0, BrokerId{2}, 3).error,
              ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(resolve(*image, *image, {{}, {3, 4}, true}, 0, BrokerId{2}, 3).error,
              ErrorCode::unknown_topic_id);
}

TEST_F(ResolveTest, WhereAnIdIsGoesByTheTopicsPartitions) {
    EXPECT_EQ(coordinating_partition(*image, "t", "group"), 0) << "it has one";
    EXPECT_EQ(coordinating_partition(*image, "u", "group"), -1);
}

TEST_F(ResolveTest, OthersLeadAsSoonAsItIsKnown) {
    metadata::Partition p;
    p.replicas = p.isr = {{1}, {2}};
    const auto later = [&](int leader, base::LeaderEpoch epoch) {
        p.leader = {leader};
        p.leader_epoch = epoch;
        metadata::Delta delta(image);
        EXPECT_TRUE(delta.replay(metadata::partition_record(kResolvedTopic, p)).ok());
        return delta.apply({2, 1});
    };
    const auto at = [&](int broker, const metadata::Image& newest) {
        return resolve(*image, newest, {"t", {}, false}, 0, BrokerId{broker});
    };
    const auto deposed = at(1, *later(2, 5));
    EXPECT_EQ(deposed.error, ErrorCode::not_leader_or_follower);
    EXPECT_EQ(deposed.leader, BrokerId{2});
    EXPECT_EQ(deposed.leader_epoch, 5);
    EXPECT_EQ(at(2, *later(2, 5)).error, ErrorCode::not_leader_or_follower)
        << "not before it is in effect";
    EXPECT_EQ(at(1, *later(1, 5)).error, ErrorCode::none);
    EXPECT_EQ(at(1, *metadata::Image::empty()).error, ErrorCode::none) << "it can't be asked yet";
}

}  // namespace
}  // namespace broker
