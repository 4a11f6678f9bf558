#include "controller/decisions/liveness.h"

#include <gtest/gtest.h>

#include "controller/decisions/testing.h"

namespace controller {
namespace {

using base::BrokerId;
using Broker = Sessions::Broker;

class Liveness : public testing::Test {
  protected:
    Liveness() { sessions.begin(now); }
    const metadata::Image& image() { return *cluster.image(); }
    /// Time passes, with ticks as often as it owes them.
    std::vector<Broker> pass(base::InstantMs ms) {
        for (; ms > 0; ms -= 100) {
            now += std::min<base::InstantMs>(ms, 100);
            for (const BrokerId id : beating) sessions.heard({id, 1}, 1, now);
            if (auto out = sessions.expired(image(), now); !out.empty()) return out;
        }
        return {};
    }

    std::vector<BrokerId> beating;
    TestCluster cluster{3};
    Sessions sessions{{.session_ms = 3000, .longest_gap_ms = 250}};
    base::InstantMs now = 1'000'000;
};

TEST_F(Liveness, SilenceEndsASession) {
    beating = {k1, k2};
    EXPECT_TRUE(pass(1000).empty());
    EXPECT_EQ(sessions.silence(*image().broker(k0), now), 1000);
    EXPECT_EQ(sessions.silence(*image().broker(k1), now), 0);
    EXPECT_TRUE(pass(1900).empty());
    EXPECT_TRUE(sessions.alive(image(), k0, now));
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k0, 1}}));
    EXPECT_FALSE(sessions.alive(image(), k0, now));
    cluster.fence(0);
    beating = {k2};
    EXPECT_TRUE(pass(2900).empty());
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k1, 1}}));
}

TEST_F(Liveness, AMajorityThatFallsSilentTogetherHasThreeSessions) {
    beating = {k1};
    EXPECT_TRUE(pass(8900).empty());
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k0, 1}, {k2, 1}}));
}

TEST_F(Liveness, WhileAllAreSilentNoSessionEndsAndEachHasAWholeOneAfterwards) {
    EXPECT_TRUE(pass(600'000).empty());
    EXPECT_FALSE(sessions.alive(image(), k0, now)) << "a new process may register";
    beating = {k0, k1};
    EXPECT_TRUE(pass(2900).empty());
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k2, 1}}));
}

TEST_F(Liveness, OnlyAMajorityThatThisControllerHasHeardCanBeLost) {
    pass(5000);
    EXPECT_FALSE(sessions.take_lost_majority(image(), now));
    for (auto id : {k0, k1, k2}) sessions.heard({id, 1}, 1, now);
    beating = {k0};
    pass(2900);
    EXPECT_FALSE(sessions.take_lost_majority(image(), now));
    pass(100);
    EXPECT_TRUE(sessions.take_lost_majority(image(), now));
    EXPECT_FALSE(sessions.take_lost_majority(image(), now));
}

TEST_F(Liveness, ANewControllerGivesEverybodyAWholeSession) {
    beating = {k1, k2};
    EXPECT_EQ(pass(60'000).size(), 1u);
    sessions.begin(now);
    EXPECT_TRUE(pass(2900).empty());
    EXPECT_EQ(pass(100).size(), 1u);
}

TEST_F(Liveness, TheControllerBeforeHasBeenSilentForLonger) {
    beating = {k0, k2};
    sessions.begin(now, Sessions::Silent{k1, now - 1300});
    EXPECT_TRUE(pass(1600).empty());
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k1, 1}}));
    EXPECT_EQ(sessions.silence(*image().broker(k1), now), 3000);

    sessions.begin(now, Sessions::Silent{k1, now - 60'000});
    EXPECT_TRUE(pass(1400).empty()) << "it has half a session to find the new controller";
    EXPECT_EQ(pass(100), (std::vector<Broker>{{k1, 1}}));
}

TEST_F(Liveness, TimeInWhichTheControllerStoodStillDoesNotCount) {
    for (auto id : {k0, k1, k2}) sessions.heard({id, 1}, 1, now);
    now += 60'000;
    EXPECT_TRUE(sessions.expired(image(), now).empty());
    beating = {k1, k2};
    EXPECT_TRUE(pass(2700).empty());
    EXPECT_EQ(pass(100).size(), 1u);
}

TEST_F(Liveness, ADeathThatIsSeenEndsTheSessionAtOnce) {
    for (auto id : {k0, k1, k2}) sessions.heard({id, 1}, 1, now);
    sessions.lost({k1, 1}, now);
    EXPECT_EQ(sessions.expired(image(), now), (std::vector<Broker>{{k1, 1}}));
    sessions.heard({k1, 1}, 1, now);
    EXPECT_TRUE(sessions.expired(image(), now).empty()) << "it was not dead";
    sessions.heard({k1, 9}, 1, now);
    sessions.lost({k1, 1}, now);
    EXPECT_TRUE(sessions.expired(image(), now).empty()) << "another process lives";
}

TEST_F(Liveness, AFencedBrokerIsAliveOnlyIfHeard) {
    cluster.fence(0);
    EXPECT_FALSE(sessions.alive(image(), k0, now));
    sessions.heard({k0, 1}, 1, now);
    EXPECT_TRUE(sessions.alive(image(), k0, now));
    EXPECT_FALSE(sessions.alive(image(), BrokerId{7}, now));
}

TEST_F(Liveness, AWithdrawalIsSeenByAllWhenTheSlowestHasIt) {
    EXPECT_EQ(sessions.withdrawal(image(), {k0, 1}).seen_by_all, 0);
    sessions.heard({k0, 1}, 2, now);
    sessions.heard({k1, 1}, 7, now);
    sessions.heard({k2, 1}, 5, now);
    sessions.heard({k2, 1}, 4, now);
    sessions.withdrawn({k0, 1}, 6);
    sessions.withdrawn({k0, 1}, 8);
    auto w = sessions.withdrawal(image(), {k0, 1});
    EXPECT_EQ(w.done, 6);
    EXPECT_EQ(w.seen_by_all, 5);
    cluster.fence(2);
    EXPECT_EQ(sessions.withdrawal(image(), {k0, 1}).seen_by_all, 7);
    sessions.withdrawn({k0, 1}, std::nullopt);
    EXPECT_FALSE(sessions.withdrawal(image(), {k0, 1}).done) << "called off";
    sessions.withdrawn({k0, 1}, 9);
    EXPECT_EQ(sessions.withdrawal(image(), {k0, 1}).done, 9) << "begun anew";
    sessions.heard({k0, 2}, 2, now);
    EXPECT_FALSE(sessions.withdrawal(image(), {k0, 2}).done) << "another process";
}

}  // namespace
}  // namespace controller
