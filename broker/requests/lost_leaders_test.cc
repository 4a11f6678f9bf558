#include "broker/requests/lost_leaders.h"

#include <gmock/gmock.h>

#include "common/io/fake_shards.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace broker {
namespace {

using base::BrokerId;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

enum class BrokerState : uint8_t { active, stopping, fenced };

metadata::ImagePtr brokers(const std::map<int, BrokerState>& states) {
    metadata::Delta delta(metadata::Image::empty());
    for (const auto& [id, state] : states) {
        metadata::Broker b;
        b.id = BrokerId{id};
        b.epoch = 1;
        b.fenced = state == BrokerState::fenced;
        b.in_controlled_shutdown = state == BrokerState::stopping;
        EXPECT_TRUE(delta.replay(metadata::broker_record(b)).ok());
    }
    // Broker 1 has left the ISR of the first topic, and has no replica of the second.
    for (const auto& [id, other] : {std::pair(base::TopicId{1, 1}, 1), {base::TopicId{1, 2}, 2}}) {
        metadata::Partition p;
        p.replicas = {BrokerId{other}, BrokerId{0}};
        p.isr = {BrokerId{0}};
        p.leader = BrokerId{0};
        EXPECT_TRUE(delta.replay(metadata::topic_record(std::to_string(other), id)).ok());
        EXPECT_TRUE(delta.replay(metadata::partition_record(id, p)).ok());
    }
    return delta.apply({1, 1});
}

std::vector<BrokerId> lost(const std::map<int, BrokerState>& before,
                           const std::map<int, BrokerState>& after) {
    return lost_brokers(*brokers(before), *brokers(after), BrokerId{0});
}

TEST(LostBrokers, AreThoseThatWereInServiceAndDidNotAskToStop) {
    using enum BrokerState;
    EXPECT_THAT(lost({{1, active}, {2, active}}, {{1, fenced}, {2, active}}),
                ElementsAre(BrokerId{1}));
    EXPECT_THAT(lost({{1, active}}, {}), ElementsAre(BrokerId{1}));
    EXPECT_THAT(lost({{1, active}}, {{1, stopping}}), IsEmpty());
    EXPECT_THAT(lost({{1, stopping}}, {{1, fenced}}), IsEmpty());
    EXPECT_THAT(lost({{1, fenced}}, {{1, active}}), IsEmpty());
    EXPECT_THAT(lost({{0, active}}, {{0, fenced}}), IsEmpty()) << "this broker itself";
}

TEST(LostLeaders, BrokersTakeTurns) {
    using enum BrokerState;
    const auto image = brokers({{0, active}, {1, fenced}, {2, active}, {3, active}});
    const auto first = LostLeaders::stagger_delay(*image, BrokerId{0});
    EXPECT_GT(first, milliseconds(0));
    EXPECT_EQ(LostLeaders::stagger_delay(*image, BrokerId{2}), first + milliseconds(400));
    EXPECT_EQ(LostLeaders::stagger_delay(*image, BrokerId{3}), first + milliseconds(800));
}

class LostLeadersTest : public testing::Test {
  protected:
    using enum BrokerState;

    /// Broker 1 is lost, as broker `self` sees it.
    void lose(int self) {
        leaders = std::make_unique<LostLeaders>(
            home, BrokerId{self}, [this](BrokerId) { return gone; },
            [this](const LostLeader& leader) { ended.push_back(leader); });
        leaders->changed(*before, *after);
    }

    const metadata::ImagePtr before = brokers({{0, active}, {1, active}, {2, active}});
    const metadata::ImagePtr after = brokers({{0, active}, {1, fenced}, {2, active}});
    bool gone = false;
    io::FakeShards shards;
    io::Shard& home = shards.at(0);
    std::unique_ptr<LostLeaders> leaders;
    std::vector<LostLeader> ended;
};

TEST_F(LostLeadersTest, WhoHangsIsForgottenByAllWhoWereSentThere) {
    lose(2);
    shards.pass(milliseconds(400));
    EXPECT_THAT(ended, IsEmpty()) << "broker 0 goes first";
    shards.pass(milliseconds(600));
    ASSERT_EQ(ended.size(), 1);
    EXPECT_EQ(ended[0].id, BrokerId{1});
    EXPECT_LE(ended[0].named_since, 0);
    EXPECT_THAT(ended[0].topics, testing::Pointee(ElementsAre(base::TopicId{1, 1})));
}

TEST_F(LostLeadersTest, WhoIsGoneMisleadsOnlyThoseWhoWereToldLast) {
    const auto lost_at = home.now();
    lose(2);
    gone = true;
    shards.pass(milliseconds(100));
    ASSERT_EQ(ended.size(), 1);
    EXPECT_EQ(ended[0].named_since, lost_at - 1000);
    EXPECT_EQ(ended[0].replaced_at, after->position().index);
}

TEST_F(LostLeadersTest, NothingIsEndedOnceStopped) {
    lose(0);
    leaders->stop();
    leaders->changed(*before, *after);
    shards.pass(milliseconds(10'000));
    EXPECT_THAT(ended, IsEmpty());
}

}  // namespace
}  // namespace broker
