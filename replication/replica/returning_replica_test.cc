// Replicas that were away while tombstones and markers were removed.
#include "replication/replica/replica_fixture.h"

namespace replica {
namespace {

class ReturningReplicaTest : public ReplicaTest {
  protected:
    ReturningReplicaTest() {
        lead({me, b}, 9);
        log.purged_to = 6;
    }
    /// Broker `c`, outside the ISR, with records up to offset 3.
    Attach returning() {
        return {.from = c,
                .broker_epoch = 12,
                .epoch = 1,
                .session = ++session,
                .end = 3,
                .synced = 3,
                .last_epoch = 0,
                .start = 0,
                .purged = 0};
    }
    bool accepts(const Attach& a) { return outcome<Accepted>(core.attach(a, now)).has_value(); }
    bool restarts(const Attach& a) { return outcome<Restart>(core.attach(a, now)) == Restart{0}; }

    uint64_t session = 0;
};

TEST_F(ReturningReplicaTest, RestartsIfNotCompactedUpToThePurgedOffset) {
    EXPECT_TRUE(restarts(returning()));
    auto a = returning();
    a.end = 9;
    a.compacted = 5;
    EXPECT_TRUE(restarts(a)) << "another replica could copy its old values";
    a.session = ++session;
    a.compacted = 6;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, ANewReplicaResumesFromItsEnd) {
    auto a = returning();
    a.end = 0;
    a.last_epoch = -1;
    EXPECT_TRUE(accepts(a));
    EXPECT_EQ(core.offer(c, 0).purged, 6);
    a = returning();
    a.purged = 6;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, AFollowerOfAnOlderVersionIsAccepted) {
    auto a = returning();
    a.purged = kNotTold;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, AnElectableReplicaKeepsItsLog) {
    auto eligible = row(1, 2, {me});
    eligible.row.elr = {c};
    core.assign(eligible, now);
    EXPECT_TRUE(accepts(returning()));
    core.assign(row(1, 3, {me, c}), now);
    EXPECT_TRUE(accepts(returning()));
}

TEST_F(ReturningReplicaTest, ItWaitsWhileTheLeaderHasACorruptSegment) {
    core.set_damaged(true, now);
    EXPECT_TRUE(outcome<NotNow>(core.attach(returning(), now)));
}

TEST_F(ReturningReplicaTest, RestartsIfItHasPurgedMoreThanAnUncleanLeader) {
    auto a = returning();
    a.end = a.purged = 8;
    EXPECT_TRUE(accepts(a));
    auto unclean = row(1, 2, {me, b});
    unclean.row.recovery_epoch = 1;
    core.assign(unclean, now);
    a.session = ++session;
    EXPECT_TRUE(restarts(a));
}

TEST_F(ReturningReplicaTest, RestartsIfItIsEmptyAndStartsLaterThanAnUncleanLeader) {
    auto a = returning();
    a.start = a.end = a.synced = 5;
    a.last_epoch = -1;
    EXPECT_TRUE(accepts(a));
    auto unclean = row(1, 2, {me, b});
    unclean.row.recovery_epoch = 1;
    core.assign(unclean, now);
    a.session = ++session;
    EXPECT_TRUE(restarts(a));
    a.session = ++session;
    a.start = a.end = a.synced = 0;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, AnEmptyOneKeepsItsEndWhileItMayBeAWitness) {
    auto alone = row(1, 2, {me});
    alone.row.recovery_epoch = 1;
    core.assign(alone, now);
    auto a = returning();
    a.start = a.end = a.synced = 5;
    a.last_epoch = -1;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, RestartsIfItMayHaveDivergedBelowTheLeadersStart) {
    log.first = 9;
    auto a = returning();
    a.end = 9;
    EXPECT_EQ(outcome<Restart>(core.attach(a, now)), Restart{9});
    a.session = ++session;
    a.last_epoch = -1;
    EXPECT_TRUE(accepts(a));
}

TEST_F(ReturningReplicaTest, ALeaderAdoptsAFollowersPurgedOffset) {
    attach(b, 9, 9);
    const Acknowledgement ack{
        .from = b, .broker_epoch = 11, .epoch = 1, .session = 1, .held = 9, .purged = 8};
    EXPECT_EQ(core.acknowledged(ack, now).purged, 8);
}

TEST_F(ReplicaTest, AFollowerAdoptsItsLeadersPurgedOffsetAndReportsItsOwn) {
    log.purged_to = 2;
    const auto request = sent_attach(core.assign(row(1, 1, {me, b}, b), now));
    EXPECT_EQ(request->purged, 2);
    core.attach_answered({1, request->session, Accepted{0, 0, 0}}, now);
    EXPECT_EQ(core.offered({.epoch = 1, .session = request->session, .purged = 5}, now).purged, 5);
    log.purged_to = 7;
    const auto e = core.log_moved(now);
    ASSERT_EQ(e.send.size(), 1u);
    EXPECT_EQ(std::get<Acknowledgement>(e.send[0].message).purged, 7);
}

TEST_F(ReplicaTest, ALogThatIsCopiedAgainIsNotSetAside) {
    log.next = log.on_disk = 5;
    auto unclean = row(1, 1, {b}, b);
    unclean.row.recovering = true;
    const auto request = sent_attach(core.assign(unclean, now));
    EXPECT_EQ(core.attach_answered({1, request->session, Restart{0}}, now).cut,
              (Cut{.to = 0, .restart = true}));
}

TEST_F(ReplicaTest, AFollowerForgetsWhatAllHaveCompactedWhenThatMayHaveChanged) {
    auto two = row(1, 1, {me, b}, b);
    two.row.replicas = {me, b};
    const auto request = sent_attach(core.assign(two, now));
    core.attach_answered({1, request->session, Accepted{0, 0, 0}}, now);
    const Offer offer{.epoch = 1, .session = request->session, .compacted = 2};
    core.taken(offer);
    core.assign(row(1, 2, {me, b}, b), now);
    EXPECT_EQ(core.compacted(), kNotTold) << "there is another replica";
    core.taken(offer);
    core.leader_lost(now);
    EXPECT_EQ(core.compacted(), kNotTold);
}

}  // namespace
}  // namespace replica
