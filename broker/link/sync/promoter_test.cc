#include "broker/link/testing.h"

namespace broker::linking {
namespace {

class PromoterTest : public LinkTest {
  protected:
    void start_with_fixed_wait() { start({{"promote.quiet.ms", "1000"}}); }
    bool is_promoted_within(int64_t ms) {
        return within(ms, [&] { return state("events") == State::writable; });
    }
    /// Promotes the link, and returns why that was abandoned at its timeout.
    std::string timeout_reason() {
        act(Action::promote);
        pass(promote_timeout_ms - 100);
        EXPECT_EQ(state("events"), State::draining);
        pass(200);
        EXPECT_EQ(state("events"), State::copying);
        return status().drain_error;
    }
};

TEST_F(PromoterTest, WaitsUntilTheSourceHasStoodStill) {
    start_with_fixed_wait();
    act(Action::promote);
    for (int i = 0; i < 4; ++i) {
        EXPECT_FALSE(is_promoted_within(900));
        ++source.log("events").end;
    }
    EXPECT_FALSE(is_promoted_within(1000));
    ASSERT_TRUE(is_promoted_within(1000));
    EXPECT_EQ(copied("events").copied_end, 14);
    EXPECT_EQ(condition(), "finished");
}

TEST_F(PromoterTest, WaitsLongerForAProducerThatPauses) {
    start();
    for (int i = 0; i < 5; ++i) {
        pass(3000);
        ++source.log("events").end;
    }
    act(Action::promote);
    EXPECT_FALSE(is_promoted_within(4000));
    EXPECT_TRUE(is_promoted_within(3000));
}

TEST_F(PromoterTest, TimesOutWhileRecordsAreNotCopiedAndCopyingContinues) {
    start_with_fixed_wait();
    source.delayed = {Api::fetch};
    source.log("events").end = 11;
    EXPECT_EQ(timeout_reason(), "not yet copied to the end: events-0");
    source.delayed.clear();
    EXPECT_TRUE(within(1000, [&] { return log_end("events") == 11; }));
}

TEST_F(PromoterTest, TimesOutWhileATransactionIsOpen) {
    source.log("events").open_transaction = 8;
    source.groups["app"].positions[{"events", 0}] = {.offset = 4, .unstable = true};
    start_with_fixed_wait();
    EXPECT_EQ(timeout_reason(),
              "a transaction is open at the source: events-0; groups with an open transaction at "
              "the source: app");
}

TEST_F(PromoterTest, TimesOutWhileTheSourceIsSilentAndIgnoresItsLateResponse) {
    start({{"promote.quiet.ms", "0"}});
    source.delayed = {Api::list_offsets};
    EXPECT_EQ(timeout_reason(), "the checks of the source did not finish in time");
    source.delayed.clear();
    EXPECT_FALSE(is_promoted_within(2000));
}

TEST_F(PromoterTest, TimesOutWhileGroupsOrAclsCantBeRead) {
    start_with_fixed_wait();
    source.failing = {Api::list_groups};
    EXPECT_THAT(timeout_reason(), HasSubstr("groups can't be listed"));
    source.failing = {Api::describe_acls};
    EXPECT_THAT(timeout_reason(), HasSubstr("acls can't be synced"));
}

TEST_F(PromoterTest, RepeatsAnAbandonmentThatTheControllerMissed) {
    source.log("events").open_transaction = 8;
    start_with_fixed_wait();
    act(Action::promote);
    controller_faults.is_down = true;
    pass(promote_timeout_ms + 1000);
    source.log("events").open_transaction.reset();
    controller_faults.is_down = false;
    EXPECT_TRUE(within(600, [&] { return state("events") == State::copying; }));
}

TEST_F(PromoterTest, GivesUpAtOnceWhenAPartitionStops) {
    start_with_fixed_wait();
    source.log("events") = {.end = 30, .start = 20};
    act(Action::promote);
    EXPECT_TRUE(within(1000, [&] { return state("events") == State::copying; }));
    EXPECT_EQ(status().drain_error, "copying has failed: events-0");
}

TEST_F(PromoterTest, CopiesWhatTheSourceGotDuringTheWait) {
    start({{"promote.quiet.ms", "1000"}, {"sync.interval.ms", "60000"}});
    act(Action::promote);
    pass(500);
    const auto acl = topic_acl("late", rights::Permission::allow);
    source.add_topic("late", 3);
    source.acls = {acl};
    source.groups["app"].positions[{"late", 0}] = {2};
    ASSERT_TRUE(within(5000, [&] { return state("late") == State::writable; }));
    EXPECT_EQ(copied("late").copied_end, 3);
    EXPECT_EQ(home.position("app", "late"), 2);
    EXPECT_TRUE(has_acl(acl));
}

TEST_F(PromoterTest, ANameThatExistsHereBlocksOnlyTheWholeLink) {
    source.add_topic("orders");
    start_with_fixed_wait();
    EXPECT_THAT(timeout_reason(), HasSubstr("a topic of this name exists here"));
    act(Action::promote, Topics{"events"});
    EXPECT_TRUE(is_promoted_within(2000));
}

TEST_F(PromoterTest, ANewSupervisorWaitsAgainAndCompletesIt) {
    start_with_fixed_wait();
    act(Action::promote);
    pass(900);
    alter({{"client.id", "another"}});
    EXPECT_FALSE(is_promoted_within(1000));
    EXPECT_TRUE(is_promoted_within(1000));
}

TEST_F(PromoterTest, ACompletionThatArrivesAfterACancellationHasNoEffect) {
    start_with_fixed_wait();
    act(Action::promote, Topics{"events"});
    pass(500);
    const int syncs = source.calls[Api::describe_configs];
    ASSERT_TRUE(within(2000, [&] { return source.calls[Api::describe_configs] > syncs; }));
    controller_faults.is_delayed = true;  // in the final pass
    pass(500);
    act(Action::resume, Topics{"events"});
    source.log("events").open_transaction = 9;
    act(Action::promote, Topics{"events"});
    controller_faults.is_delayed = false;
    EXPECT_FALSE(is_promoted_within(2000));
}

/// By the version of ListGroups, which has the groups' states from 4 on.
class PromoterWithReaderTest : public PromoterTest,
                               public testing::WithParamInterface<kafka::Version> {};

TEST_P(PromoterWithReaderTest, WaitsForAGroupThatIsBehindOnlyWhileItHasMembers) {
    source.newest_versions[Api::list_groups] = GetParam();
    source.groups["app"] = {.has_members = true, .positions = {{{"events", 0}, {4}}}};
    start();
    EXPECT_EQ(timeout_reason(),
              "groups with members at the source that have not committed the end: app");
    source.groups["app"].has_members = false;
    act(Action::promote);
    EXPECT_TRUE(is_promoted_within(2000));
    EXPECT_EQ(home.position("app", "events"), 4);
}

INSTANTIATE_TEST_SUITE_P(Versions, PromoterWithReaderTest, testing::Values(2, 4));

}  // namespace
}  // namespace broker::linking
