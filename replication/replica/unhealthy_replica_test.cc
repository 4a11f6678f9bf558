#include "replication/replica/replica_fixture.h"

namespace replica {
namespace {

TEST_F(ReplicaTest, ADamagedLeaderResignsIfEnoughStay) {
    lead({me, b, c});
    attach(b, 0, 0, -1);
    attach(c, 0, 0, -1);
    const auto e = core.set_damaged(true, now);
    EXPECT_EQ(proposed(e), (Ids{b, c}));
    EXPECT_TRUE(core.leading()) << "until the row says otherwise";
    const auto follows = core.assign(row(2, 2, {b, c}, b), now);
    ASSERT_TRUE(sent_attach(follows));
    EXPECT_TRUE(sent_attach(follows)->damaged);
    EXPECT_FALSE(sent_attach(follows)->leaves);
    const auto whole = core.set_damaged(false, now);
    ASSERT_TRUE(sent_attach(whole));
    EXPECT_FALSE(sent_attach(whole)->damaged);
    EXPECT_FALSE(sent_attach(core.set_damaged(false, now)));
}

TEST_F(ReplicaTest, WithTooFewInSyncADamagedLeaderStays) {
    lead({me, b});
    attach(b, 0, 0, -1);
    EXPECT_FALSE(core.set_damaged(true, now).propose);
    EXPECT_EQ(proposed(attach(c, 0, 0, -1)), (Ids{me, b, c})) << "others join";
    EXPECT_EQ(proposed(core.assign(row(1, 2, {me, b, c}), now)), (Ids{b, c})) << "now it can";
}

TEST_F(ReplicaTest, ADamagedFollowerIsInTheIsrOnlyWhereItIsNeeded) {
    lead({me, b, c});
    attach(c, 0, 0, -1);
    const auto attach_b = [&](bool damaged, uint64_t session) {
        return core.attach({.from = b,
                            .broker_epoch = 11,
                            .epoch = 1,
                            .session = session,
                            .last_epoch = -1,
                            .damaged = damaged},
                           now);
    };
    EXPECT_EQ(proposed(attach_b(true, 1)), (Ids{me, c}));
    EXPECT_TRUE(core.attached(b)) << "it follows on";
    EXPECT_FALSE(core.assign(row(1, 2, {me, c}), now).propose) << "nor does it join";
    EXPECT_EQ(proposed(attach_b(false, 2)), (Ids{me, b, c})) << "it is whole again";
    core.assign(row(1, 3, {me, b, c}), now);
    core.follower_lost(c);
    EXPECT_EQ(proposed(attach_b(true, 3)), (Ids{me, c})) << "the other counts until its lag";
    EXPECT_EQ(proposed(core.assign(row(1, 4, {me}), now)), (Ids{me, b})) << "too few without it";
}

TEST_F(ReplicaTest, AFailedReplicaHasNoRole) {
    lead({me, b});
    EXPECT_TRUE(core.log_failed(now).role_changed);
    EXPECT_FALSE(core.leading());
    EXPECT_FALSE(core.assign(row(2, 2, {me, b}), now).role_changed);
    EXPECT_FALSE(core.set_fit(false, now).role_changed);
    EXPECT_FALSE(core.set_fit(true, now).role_changed) << "not before the process starts anew";
}

TEST_F(ReplicaTest, AfterAFailureALeaderResigns) {
    lead({me, b, c});
    const auto e = core.log_failed(now);
    EXPECT_EQ(proposed(e), (Ids{b, c}));
    EXPECT_EQ(e.propose->version, 1);
    EXPECT_EQ(e.propose->broker_epoch, 10);
    now += 99;
    EXPECT_FALSE(core.tick(now).propose);
    EXPECT_EQ(proposed(core.tick(++now)), (Ids{b, c})) << "again, as nothing has come of it";
    // An ISR change that was already in flight is applied first.
    EXPECT_EQ(proposed(core.assign(row(1, 2, {me, b}), now)), (Ids{b}));
    EXPECT_FALSE(core.assign(row(2, 3, {b}, b), now).propose);
    EXPECT_FALSE(core.tick(now + 500).propose);
    EXPECT_TRUE(core.assign(row(3, 4, {me}), now).propose) << "elected again, in favour of the ELR";
}

TEST_F(ReplicaTest, AFailedFollowerNotifiesItsLeader) {
    core.assign(row(1, 1, {me, b}, b), now);
    const auto e = core.log_failed(now);
    ASSERT_TRUE(sent_attach(e));
    EXPECT_TRUE(sent_attach(e)->leaves);
    EXPECT_FALSE(core.tick(now + 500).propose);
    const auto next = core.assign(row(2, 2, {me, c}, c), now);
    ASSERT_TRUE(sent_attach(next));
    EXPECT_EQ(next.send[0].to, c);
    EXPECT_TRUE(sent_attach(next)->leaves);
}

TEST_F(ReplicaTest, AnUnhealthyLeaderLeadsUntilItIsReplaced) {
    lead({me, b, c});
    attach(b, 0, 0, -1);
    attach(c, 0, 0, -1);
    EXPECT_EQ(proposed(core.set_fit(false, now)), (Ids{b, c}));
    EXPECT_TRUE(core.leading());
    append(5);
    acknowledge(b, 5, 5);
    EXPECT_EQ(acknowledge(c, 5, 5).high_watermark, 5) << "it goes on";
    const auto e = core.assign(row(2, 2, {b, c}, b), now);
    EXPECT_TRUE(e.role_changed);
    ASSERT_TRUE(sent_attach(e));
    EXPECT_TRUE(sent_attach(e)->leaves);
    EXPECT_FALSE(core.following());
    const auto fit = core.set_fit(true, now);
    ASSERT_TRUE(sent_attach(fit));
    EXPECT_FALSE(sent_attach(fit)->leaves);
}

TEST_F(ReplicaTest, AnUnhealthyLeaderAloneInTheIsrExpandsItFirst) {
    const auto one_is_enough = [&](int32_t version, Ids isr) {
        auto to = row(1, version, std::move(isr));
        to.min_isr = 1;
        return to;
    };
    core.assign(one_is_enough(1, {me}), now);
    log.epochs.emplace_back(1, 0);
    EXPECT_EQ(append(5).high_watermark, 5);
    const auto unfit = core.set_fit(false, now);
    EXPECT_TRUE(unfit.propose && unfit.propose->isr.empty()) << "in favour of the ELR";
    EXPECT_FALSE(attach(b, 0, 0, -1).propose) << "it lacks what is committed";
    EXPECT_FALSE(acknowledge(b, 5, 4).propose) << "on its disk";
    EXPECT_EQ(proposed(acknowledge(b, 5, 5)), (Ids{me, b}));
    EXPECT_FALSE(acknowledge(b, 5, 5).propose);
    EXPECT_EQ(proposed(core.tick(now += 100)), (Ids{me, b})) << "again, as nothing has come of it";
    EXPECT_EQ(proposed(core.assign(one_is_enough(2, {me, b}), now)), (Ids{b})) << "now it can";
    EXPECT_EQ(proposed(core.tick(now += 100)), (Ids{b}));
    EXPECT_TRUE(core.leading()) << "until the row says otherwise";
}

TEST_F(ReplicaTest, AResignedLeaderCannotRuleOutASuccessor) {
    lead({me, b, c});
    attach(b, 0, 0, -1);
    attach(c, 0, 0, -1);
    EXPECT_FALSE(core.resigns());
    core.set_fit(false, now);
    EXPECT_TRUE(core.resigns());
    EXPECT_EQ(proposed(core.set_fit(true, now)), (Ids{me, b, c})) << "it may be taken yet";
    EXPECT_TRUE(core.resigns());
    core.assign(row(1, 2, {me, b, c}), now);
    EXPECT_FALSE(core.resigns()) << "no copy of it fits the new row";
    core.set_fit(false, now);
    auto alone = row(1, 3, {me});
    alone.min_isr = 1;
    core.assign(alone, now);
    EXPECT_FALSE(core.resigns()) << "nobody can be elected";
}

TEST_F(ReplicaTest, AFullLeaderResignsOnlyIfEnoughOthersAreInSync) {
    lead({me, b, c});
    attach(b, 0, 0, -1);
    attach(c, 0, 0, -1);
    EXPECT_EQ(proposed(core.set_full(true, now)), (Ids{b, c}));
    EXPECT_EQ(proposed(core.assign(row(1, 2, {me, b}), now)), (Ids{me, b, c})) << "two are needed";
    EXPECT_EQ(proposed(core.tick(now += 500)), (Ids{me, b, c}));
    EXPECT_TRUE(core.leading());
    EXPECT_EQ(proposed(core.assign(row(1, 3, {me, b, c}), now)), (Ids{b, c}));
    const auto e = core.assign(row(2, 4, {b, c}, b), now);
    ASSERT_TRUE(sent_attach(e));
    EXPECT_TRUE(sent_attach(e)->leaves);
    EXPECT_FALSE(core.following());
    EXPECT_FALSE(sent_attach(core.set_full(false, now))->leaves);
}

TEST_F(ReplicaTest, AFollowerThatIsFullLeaves) {
    core.assign(row(1, 1, {me, b}, b), now);
    EXPECT_TRUE(sent_attach(core.set_full(true, now))->leaves);
    EXPECT_FALSE(core.set_fit(false, now).role_changed);
    EXPECT_FALSE(core.set_full(false, now).role_changed) << "there is room, but it is not fit";
    EXPECT_FALSE(sent_attach(core.set_fit(true, now))->leaves);
}

TEST_F(ReplicaTest, AnOnlyReplicaDoesNotResign) {
    auto alone = row(1, 1, {me});
    alone.row.replicas = {me};
    core.assign(alone, now);
    EXPECT_FALSE(core.set_fit(false, now).propose);
    EXPECT_FALSE(core.tick(now + 500).propose);
}

}  // namespace
}  // namespace replica
