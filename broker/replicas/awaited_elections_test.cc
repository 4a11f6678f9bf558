#include "broker/replicas/awaited_elections.h"

#include <gtest/gtest.h>

#include "common/io/fake_shards.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

using base::BrokerId;
using std::chrono::milliseconds;

class AwaitedElectionsTest : public testing::Test {
  protected:
    AwaitedElectionsTest() { elections.changed(brokers({1, 2})); }
    ~AwaitedElectionsTest() override { elections.stop(); }

    static metadata::ImagePtr brokers(const std::set<int>& active) {
        metadata::Delta delta(metadata::Image::empty());
        for (const int id : {1, 2}) {
            metadata::Broker b;
            b.id = BrokerId{id};
            b.epoch = 1;
            b.fenced = !active.contains(id);
            EXPECT_TRUE(delta.replay(metadata::broker_record(b)).ok());
        }
        return delta.apply({1, 1});
    }
    /// Submits a request whose response names this leader. Returns the number of responses so far.
    int request(int leader = 1) {
        elections.when_over({BrokerId{leader}}, shards.at(0), [this] { ++responses; });
        return responses;
    }
    int pass(int ms) {
        shards.pass(milliseconds(ms));
        return responses;
    }

    io::FakeShards shards;
    AwaitedElections elections{shards.at(0)};
    int responses = 0;
};

TEST_F(AwaitedElectionsTest, ResponsesWaitUntilTheLostBrokerIsFenced) {
    EXPECT_FALSE(elections.any());
    EXPECT_EQ(request(), 1) << "nobody is lost";
    elections.lost(BrokerId{1});
    EXPECT_TRUE(elections.any());
    EXPECT_EQ(request(), 1);
    elections.changed(brokers({1, 2}));
    EXPECT_EQ(responses, 1) << "something else has changed";
    elections.changed(brokers({2}));
    EXPECT_EQ(responses, 2);
    EXPECT_EQ(request(), 3);
    EXPECT_FALSE(elections.any());
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(AwaitedElectionsTest, OnlyResponsesThatNameTheLostBrokerWait) {
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(2), 1);
    elections.when_over({}, shards.at(0), [this] { ++responses; });
    EXPECT_EQ(responses, 2) << "names no leader";
    EXPECT_EQ(request(1), 2);
}

TEST_F(AwaitedElectionsTest, ABrokerThatReconnectsReleasesItsWaiters) {
    elections.lost(BrokerId{1});
    elections.lost(BrokerId{2});
    EXPECT_EQ(request(1), 0);
    EXPECT_EQ(request(2), 0);
    elections.found(BrokerId{1});
    EXPECT_EQ(responses, 1);
    elections.found(BrokerId{2});
    EXPECT_EQ(responses, 2);
}

TEST_F(AwaitedElectionsTest, TheWaitTimesOutWithoutAController) {
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 0);
    EXPECT_EQ(pass(499), 0);
    EXPECT_EQ(pass(1), 1);
    EXPECT_EQ(request(), 2) << "nor does who asks later";
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 3) << "it was dialled in vain";
    elections.changed(brokers({1, 2}));
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 3) << "there is somebody who decides";
}

TEST_F(AwaitedElectionsTest, AFlappingBrokerDoesNotExtendTheWait) {
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 0);
    for (int i = 0; i < 4; ++i) {
        elections.lost(BrokerId{2});
        EXPECT_EQ(pass(100), 0);
        elections.found(BrokerId{2});
    }
    elections.lost(BrokerId{2});
    EXPECT_EQ(pass(100), 1);
}

TEST_F(AwaitedElectionsTest, TheNumberOfWaitersIsBounded) {
    elections.lost(BrokerId{1});
    for (size_t i = 0; i < AwaitedElections::kMaxWaiting; ++i) EXPECT_EQ(request(), 0);
    EXPECT_EQ(request(), 1);
    elections.changed(brokers({2}));
    EXPECT_EQ(responses, static_cast<int>(AwaitedElections::kMaxWaiting) + 1);
}

TEST_F(AwaitedElectionsTest, StopReleasesAllWaitersAndLeavesNoTimer) {
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 0);
    elections.stop();
    EXPECT_EQ(responses, 1);
    elections.lost(BrokerId{2});
    EXPECT_EQ(request(2), 2);
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(AwaitedElectionsTest, AFencedBrokerIsNotAwaited) {
    elections.changed(brokers({2}));
    elections.lost(BrokerId{1});
    EXPECT_EQ(request(), 1);
}

TEST(HasSuccessor, CountsTheIsrAndTheElr) {
    metadata::Partition p;
    p.replicas = {BrokerId{1}, BrokerId{2}};
    p.isr = {BrokerId{1}};
    EXPECT_FALSE(has_successor(p));
    p.elr = {BrokerId{2}};
    EXPECT_TRUE(has_successor(p));
    p.elr = {};
    p.isr = {BrokerId{1}, BrokerId{2}};
    EXPECT_TRUE(has_successor(p));
}

}  // namespace
}  // namespace broker
