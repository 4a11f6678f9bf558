#include "replication/replica/replica_fixture.h"

namespace replica {
namespace {

class PaceTest : public ReplicaTest {
  protected:
    PaceTest() {
        core.set_options({}, now);
        lead({me, b, c});
        attach(b, 0, 0, -1);
        attach(c, 0, 0, -1);
    }
    /// Appends a record, which each follower acknowledges after its delay, the faster one first.
    /// The controller accepts what is proposed meanwhile.
    void write(InstantMs b_ms, InstantMs c_ms) {
        const InstantMs began = now;
        decide(append(log.next + 1));
        for (const auto& [follower, delay] : {std::pair(b, b_ms), std::pair(c, c_ms)}) {
            pass(began + delay - now);
            decide(acknowledge(follower, log.next, log.next, session));
        }
    }
    void pass(InstantMs ms) {
        for (const InstantMs end = now + ms; now < end;)
            decide(core.tick(now = std::min(now + 100, end)));
    }
    void decide(const Effects& e) {
        if (!e.propose) return;
        auto next = row(1, core.row().version + 1, proposed(e));
        next.min_isr = min_isr;
        for (const auto& [id, rack] : racks) next.brokers.at(id).rack = rack;
        changes = core.assign(next, now).isr_changes;
    }
    void set_min_isr(int value, Ids isr) {
        auto next = row(1, core.row().version + 1, std::move(isr));
        next.min_isr = min_isr = value;
        core.assign(next, now);
    }
    Effects report_disk(BrokerId follower, bool slow) {
        return core.attach({.from = follower,
                            .broker_epoch = 10 + follower.value,
                            .epoch = 1,
                            .session = ++reports,
                            .last_epoch = -1,
                            .slow_disk = slow},
                           now);
    }
    const Ids& isr() const { return core.row().isr; }

    void set_racks(std::map<BrokerId, int32_t> of_brokers) {
        racks = std::move(of_brokers);
        auto next = row(1, core.row().version + 1, isr());
        next.min_isr = min_isr;
        for (const auto& [id, rack] : racks) next.brokers.at(id).rack = rack;
        core.assign(next, now);
    }

    std::map<BrokerId, int32_t> racks;
    int min_isr = 2;
    uint64_t session = 1, reports = 1;
    Changes changes;
};

TEST_F(PaceTest, ALateFollowerLeavesAndReturnsLaterEachTime) {
    for (const InstantMs probation_ms : {10'000, 20'000}) {
        for (int i = 0; i < 3; ++i) write(5, 600);
        ASSERT_EQ(isr(), (Ids{me, b, c}));
        write(5, 600);
        ASSERT_EQ(isr(), (Ids{me, b}));
        EXPECT_EQ(changes, (Changes{{c, Cause::slow}}));
        for (int i = 0; i < 100; ++i) write(5, 600);
        pass(probation_ms - 300);
        ASSERT_EQ(isr(), (Ids{me, b}));
        pass(300);
        ASSERT_EQ(isr(), (Ids{me, b, c}));
    }
}

TEST_F(PaceTest, AFollowerThatIsLateOnlyNowAndThenReturns) {
    for (int i = 0; i < 4; ++i) write(5, 600);
    ASSERT_EQ(isr(), (Ids{me, b}));
    for (int i = 0; i < 40; ++i) {
        write(5, 600);
        pass(1500);
        write(5, 10);
    }
    EXPECT_EQ(isr(), (Ids{me, b, c}));
}

TEST_F(PaceTest, TheOnlyReplicaInAnotherRackStaysHoweverLateItIs) {
    set_racks({{me, 0}, {b, 0}, {c, 1}});
    for (int i = 0; i < 30; ++i) write(5, 8000);
    EXPECT_EQ(isr(), (Ids{me, b, c}));
    decide(report_disk(c, true));
    EXPECT_EQ(isr(), (Ids{me, b})) << "a slow disk has nothing to do with distance";
}

TEST_F(PaceTest, TheLastReplicaOfAThirdRackStaysWhileItKeepsUpWithSlowedProducers) {
    set_racks({{me, 0}, {b, 1}, {c, 2}});
    for (int i = 0; i < 30; ++i) write(5, 2000);
    EXPECT_EQ(isr(), (Ids{me, b, c}));
    write(5, 8000);
    EXPECT_EQ(isr(), (Ids{me, b}));
}

TEST_F(PaceTest, ALateReplicaLeavesIfItsRackHasAnother) {
    set_racks({{me, 0}, {b, 1}, {c, 1}});
    for (int i = 0; i < 4; ++i) write(5, 600);
    EXPECT_EQ(isr(), (Ids{me, b}));
}

TEST_F(PaceTest, NothingWaitsForAFollowerOnProbation) {
    for (int i = 0; i < 4; ++i) write(5, 600);
    append(log.next + 1);
    EXPECT_EQ(acknowledge(b, log.next, log.next).high_watermark, log.next);
}

TEST_F(PaceTest, NobodyLeavesWhileAllAreSlowOrOnlyNowAndThen) {
    for (int i = 0; i < 20; ++i) write(300, 1000);
    for (int i = 0; i < 20; ++i) {
        write(5, 1900);
        pass(4000);
        write(5, 10);
    }
    EXPECT_EQ(core.row().version, 1);
}

TEST_F(PaceTest, QuickWritesInBetweenDoNotClearAFollowerThatIsLateHalfTheTime) {
    for (int round = 0; round < 4; ++round) {
        write(5, 1000);
        for (int i = 0; i < 100; ++i) write(5, 10);
    }
    EXPECT_EQ(isr(), (Ids{me, b}));
}

TEST_F(PaceTest, OnASaturatedNetworkOnlyALastingDelayRemovesAFollower) {
    for (int i = 0; i < 20; ++i) write(i % 2 == 0 ? 300 : 1500, 2500);
    ASSERT_EQ(core.row().version, 1);
    for (int i = 0; i < 5; ++i) write(500, 2000);
    ASSERT_EQ(core.row().version, 1);
    write(500, 2000);
    EXPECT_EQ(isr(), (Ids{me, b}));
}

TEST_F(PaceTest, TheEndOfSaturationRemovesNoFollowerAndRestoresTheLimit) {
    write(500, 2500);
    for (int i = 0; i < 1200; ++i) write(5, 10);
    ASSERT_EQ(core.row().version, 1);
    write(5, 2000);
    EXPECT_EQ(isr(), (Ids{me, b}));
}

TEST_F(PaceTest, APausedLeaderBlamesNoFollower) {
    append(1);
    acknowledge(b, 1, 1);
    EXPECT_FALSE(core.tick(now += 2500).propose);
    EXPECT_FALSE(acknowledge(c, 1, 1).propose);
}

TEST_F(PaceTest, ALateFollowerThatIsNeededStays) {
    set_min_isr(3, {me, b, c});
    for (int i = 0; i < 20; ++i) write(5, 1000);
    EXPECT_EQ(isr(), (Ids{me, b, c}));
}

TEST_F(PaceTest, AFollowerThatWasGoneReturnsAtOnce) {
    append(1);
    acknowledge(b, 1, 1);
    pass(2000);
    ASSERT_EQ(isr(), (Ids{me, b}));
    core.follower_lost(c);
    EXPECT_EQ(proposed(attach(c, 1, 1, 1, 2)), (Ids{me, b, c}));
}

TEST_F(PaceTest, AFollowerThatIsSoonGoneAgainStaysOnProbation) {
    for (const Offset end : {1, 2}) {
        append(end);
        acknowledge(b, end, end);
        pass(2000);
        ASSERT_EQ(isr(), (Ids{me, b}));
        core.follower_lost(c);
        decide(attach(c, end, end, 1, ++reports));
    }
    pass(9000);
    EXPECT_EQ(isr(), (Ids{me, b}));
    pass(1500);
    EXPECT_EQ(isr(), (Ids{me, b, c}));
}

TEST_F(PaceTest, AFollowerWithASlowDiskIsInSyncOnlyWhereTwoOthersAreNot) {
    set_min_isr(1, {me, b, c});
    decide(report_disk(c, true));
    EXPECT_EQ(changes, (Changes{{c, Cause::slow_disk}}));
    decide(report_disk(b, true));
    EXPECT_EQ(isr(), (Ids{me, b, c})) << "nothing is gained without it";
    decide(report_disk(c, false));
    EXPECT_EQ(isr(), (Ids{me, c}));
}

TEST_F(PaceTest, ALeaderWithASlowDiskResignsOnlyIfTwoFastOnesRemain) {
    core.follower_lost(c);
    EXPECT_FALSE(core.set_slow(true, now).propose);
    EXPECT_FALSE(report_disk(c, true).propose);
    EXPECT_EQ(proposed(report_disk(c, false)), (Ids{b, c}));
    const auto follows = sent_attach(core.assign(row(2, 2, {b, c}, b), now));
    ASSERT_TRUE(follows);
    EXPECT_TRUE(follows->slow_disk);
    EXPECT_FALSE(sent_attach(core.set_slow(false, now))->slow_disk);
}

/// On a saturated network one stream is sometimes empty while the other is full.
TEST_F(PaceTest, OneLateWriteIsForgivenIfTheOthersWereSlowLately) {
    write(400, 400);
    for (int i = 0; i < 3; ++i) write(5, 5);
    write(5, 2500);
    EXPECT_EQ(isr(), (Ids{me, b, c}));
    for (int i = 0; i < 30; ++i) {
        pass(500);
        write(5, 5);
    }
    write(5, 2500);
    EXPECT_EQ(isr(), (Ids{me, b}));
}

using Lags = std::vector<std::pair<BrokerId, InstantMs>>;

TEST_F(PaceTest, FollowersTrailOnlyWhileNoneKeepsUp) {
    append(1);
    pass(900);
    EXPECT_EQ(core.trailing_followers(now), Lags{});
    pass(100);
    EXPECT_EQ(core.trailing_followers(now), (Lags{{b, 1000}, {c, 1000}}));
    pass(3000);
    EXPECT_EQ(core.trailing_followers(now), (Lags{{b, 4000}, {c, 4000}}));
    acknowledge(b, 1, 1);
    EXPECT_EQ(core.trailing_followers(now), Lags{});
}

TEST_F(PaceTest, FollowersThatCannotAttachTrailWhileTooFewAreInSync) {
    for (const auto follower : {b, c}) core.follower_lost(follower);
    auto alone = row(1, 2, {me});
    core.assign(alone, now);
    EXPECT_EQ(core.trailing_followers(now), (Lags{{b, 1000}, {c, 1000}}));
    EXPECT_FALSE(core.at_rest());
    alone.brokers[c].active = false;
    core.assign(alone, now);
    EXPECT_EQ(core.trailing_followers(now), (Lags{{b, 1000}}));
    alone.min_isr = 1;
    core.assign(alone, now);
    EXPECT_EQ(core.trailing_followers(now), Lags{});
}

}  // namespace
}  // namespace replica
