#include "broker/replicas/share_drain_gate.h"

#include <gmock/gmock.h>

#include <map>
#include <vector>

#include "common/io/fake_shards.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

/// The gate of broker 0. Broker 1 leads partition 0 of a queue, and broker 2 partition 1.
class ShareDrainGateTest : public testing::Test {
  protected:
    using Record = metadata::v1::Record;

    ShareDrainGateTest() {
        for (const int id : {0, 1, 2}) {
            metadata::Broker broker;
            broker.id = {id};
            broker.fenced = false;
            decide({metadata::broker_record(broker)});
        }
        decide({level(metadata::kLevelWithSafeguards), metadata::topic_record("jobs", jobs),
                created(jobs, 0, 1), created(jobs, 1, 2),
                metadata::topic_record(std::string(metadata::share_state_topic), state),
                created(state, 0, 0)});
    }

    static Record level(int16_t value) {
        return metadata::feature_record(metadata::kMetadataVersion, value);
    }
    static Record created(base::TopicId topic, int index, int leader) {
        metadata::Partition row;
        row.index = index;
        row.replicas = row.isr = {{0}, {1}, {2}};
        row.leader = {leader};
        return metadata::partition_record(topic, row);
    }
    Record elected(int index, int leader, std::vector<base::BrokerId> isr = {{0}, {1}, {2}}) {
        const metadata::Partition& from = *image->partition({jobs, index});
        metadata::Partition to = from;
        to.leader = {leader};
        if (to.leader != from.leader) ++to.leader_epoch;
        to.isr = std::move(isr);
        return metadata::partition_change_record(jobs, from, to);
    }
    void decide(const std::vector<Record>& records) {
        const auto delta = std::make_shared<metadata::Delta>(image);
        for (const auto& record : records) ASSERT_TRUE(delta->replay(record).ok());
        image = delta->apply({image->position().index + 1, 1});
        gate.submit(image, delta);
    }
    int64_t held() const { return image->position().index - delivered->position().index; }

    const base::TopicId jobs{7, 1};
    const base::TopicId state{7, 2};
    io::FakeShards shards;
    metadata::ImagePtr image = metadata::Image::empty();
    metadata::ImagePtr delivered = image;
    std::chrono::milliseconds peer_delay{-1};  // of that image
    std::map<int, share::Moves> requested;     // by leader
    std::map<int, base::Function<void()>> drained;
    ShareDrainGate gate{
        {0},
        shards.at(0),
        [this](base::BrokerId leader, const share::Moves& moves, base::Function<void()> done) {
            requested[leader.value] = moves;
            drained[leader.value] = std::move(done);
        },
        [this](metadata::ImagePtr next, const ShareDrainGate::DeltaPtr& delta,
               std::chrono::milliseconds delay) {
            peer_delay = delay;
            EXPECT_EQ(delta->base(), delivered) << "images keep their order";
            delivered = std::move(next);
        }};
};

TEST_F(ShareDrainGateTest, AnImageWaitsForEachLeaderThatItMoves) {
    decide({elected(0, 2), elected(1, 1)});
    const auto epoch = image->partition({jobs, 0})->leader_epoch;
    EXPECT_EQ(requested.at(1), (share::Moves{{{jobs, 0}, epoch}}));
    EXPECT_EQ(requested.at(2), (share::Moves{{{jobs, 1}, epoch}}));
    drained.at(1)();
    EXPECT_EQ(held(), 1);
    drained.at(2)();
    EXPECT_EQ(held(), 0);
    EXPECT_EQ(shards.timers(), 0U);
}

TEST_F(ShareDrainGateTest, LaterImagesQueueUpWhileTheirLeadersDrain) {
    decide({elected(0, 0)});
    decide({created(jobs, 2, 1)});
    decide({elected(1, 0)});
    drained.at(2)();
    EXPECT_EQ(held(), 3);
    drained.at(1)();
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, EachImageWaitsOnlyUntilItsTimeout) {
    using namespace std::chrono_literals;
    decide({elected(0, 0)});
    shards.pass(500ms);
    decide({elected(1, 0)});
    shards.pass(ShareDrainGate::timeout - 501ms);
    EXPECT_EQ(held(), 2);
    shards.pass(1ms);
    drained.at(1)();
    EXPECT_EQ(held(), 1);
    shards.pass(500ms);
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, AnImageThatPassesEarlyMayStillBeHeldByOtherBrokers) {
    using namespace std::chrono_literals;
    EXPECT_EQ(peer_delay, 0ms);
    decide({elected(0, 0)});
    shards.pass(300ms);
    drained.at(1)();
    EXPECT_EQ(peer_delay, ShareDrainGate::timeout - 300ms);
}

TEST_F(ShareDrainGateTest, AControlledShutdownWaits) {
    decide({metadata::broker_change_record(*image->broker({1}), std::nullopt, true),
            elected(0, 2, {{0}, {2}}), elected(1, 2, {{0}, {2}})});
    EXPECT_EQ(held(), 1);
    EXPECT_THAT(requested, testing::ElementsAre(testing::Key(1)));
}

TEST_F(ShareDrainGateTest, AFailoverEndsAllWaits) {
    decide({elected(0, 0)});
    decide({elected(1, 0, {{0}, {1}})});
    EXPECT_EQ(held(), 0);
    EXPECT_FALSE(requested.contains(2));
}

TEST_F(ShareDrainGateTest, AnElectionForAnOfflinePartitionEndsAllWaits) {
    decide({elected(1, metadata::kNoBroker.value)});
    decide({elected(0, 0)});
    EXPECT_EQ(held(), 1);
    decide({elected(1, 2)});
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, NothingWaitsWithoutShareGroups) {
    decide({metadata::remove_topic_record(state)});
    decide({elected(0, 0)});
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, NothingWaitsWhileOlderReleasesMayRun) {
    decide({level(metadata::kLevelWithLinks)});
    decide({elected(0, 0)});
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, AFencedBrokerDoesNotWait) {
    decide({metadata::broker_change_record(*image->broker({0}), true, std::nullopt)});
    decide({elected(0, 2)});
    EXPECT_EQ(held(), 0);
}

TEST_F(ShareDrainGateTest, NothingWaitsOnceItHasStopped) {
    decide({elected(0, 0)});
    gate.stop();
    EXPECT_EQ(held(), 0);
    decide({elected(1, 0)});
    EXPECT_EQ(held(), 0);
}

}  // namespace
}  // namespace broker
