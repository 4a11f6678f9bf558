#include "broker/membership/link_symptoms.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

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
    const replication::PeerActivity found{.bytes_from = {}, .trailing_at = {{{2}, now - 200}}};
    EXPECT_EQ(heartbeat(found).trailing_followers, std::vector{2});
    EXPECT_TRUE(heartbeat(found).trailing_followers.empty());
}

TEST_F(LinkSymptomsTest, ALeaderIsBusyFromOneMegabyteASecondAlsoInLargeMessages) {
    heartbeat({});
    for (int i = 0; i < 20; ++i) {
        const uint64_t large = i % 2 == 0 ? 1 << 20 : 0;
        const auto symptoms =
            heartbeat({.bytes_from = {{{1}, large}, {{2}, 400'000}}, .trailing_at = {}});
        EXPECT_EQ(symptoms.busy_leaders, std::vector{1}) << i;
    }
}

TEST_F(LinkSymptomsTest, ALeaderThatWasVeryBusyIsNotSoForLong) {
    heartbeat({});
    heartbeat({.bytes_from = {{{1}, uint64_t{1} << 30}}, .trailing_at = {}});
    now += 4000;
    EXPECT_TRUE(heartbeat({}).busy_leaders.empty());
}

}  // namespace
}  // namespace broker
