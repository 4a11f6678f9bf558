#include "broker/membership/link_symptoms.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

using Followers = std::vector<kafka::BrokerSymptoms::Follower>;

class LinkSymptomsTest : public testing::Test {
  protected:
    kafka::BrokerSymptoms heartbeat(const replication::PeerActivity& activity) {
        links.add(activity, now += 500);
        kafka::BrokerSymptoms symptoms;
        links.describe(symptoms, now);
        return symptoms;
    }

    LinkSymptoms links;
    base::InstantMs now = 1'000'000;
};

TEST_F(LinkSymptomsTest, AFollowerTrailsUntilNoPartitionHasFoundSoLately) {
    heartbeat({});
    const replication::PeerActivity found{.bytes_from = {}, .trailing = {{{2}, {1500, now - 200}}}};
    EXPECT_EQ(heartbeat(found).trailing_followers, (Followers{{2, 1500}}));
    EXPECT_TRUE(heartbeat(found).trailing_followers.empty());
}

TEST_F(LinkSymptomsTest, TheLargestLagOfTheLastRoundIsReported) {
    heartbeat({});
    const auto lag = [](base::InstantMs lag_ms, base::InstantMs at) {
        return replication::PeerActivity{.bytes_from = {}, .trailing = {{{2}, {lag_ms, at}}}};
    };
    links.add(lag(9000, now - 400), now);
    links.add(lag(3000, now - 100), now);
    EXPECT_EQ(heartbeat(lag(2000, now - 90)).trailing_followers, (Followers{{2, 3000}}));
}

TEST_F(LinkSymptomsTest, ALeaderIsBusyFromOneMegabyteASecondAlsoInLargeMessages) {
    heartbeat({});
    for (int i = 0; i < 20; ++i) {
        const uint64_t large = i % 2 == 0 ? 1 << 20 : 0;
        const auto symptoms =
            heartbeat({.bytes_from = {{{1}, large}, {{2}, 400'000}}, .trailing = {}});
        EXPECT_EQ(symptoms.busy_leaders, std::vector{1}) << i;
    }
}

TEST_F(LinkSymptomsTest, ALeaderThatWasVeryBusyIsNotSoForLong) {
    heartbeat({});
    heartbeat({.bytes_from = {{{1}, uint64_t{1} << 30}}, .trailing = {}});
    now += 4000;
    EXPECT_TRUE(heartbeat({}).busy_leaders.empty());
}

}  // namespace
}  // namespace broker
