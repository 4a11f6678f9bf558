#include "broker/link/testing.h"

namespace broker::linking {
namespace {

class CopierTest : public LinkTest {
  protected:
    kafka::CopyProgress progress() { return status().topics.at(0).partitions.at(0).progress; }
};

TEST_F(CopierTest, BacksOffWhileFetchesFailAndThenContinues) {
    start();
    source.failing = {Api::fetch};
    source.log("events").end = 20;
    pass(3000);
    source.calls.clear();
    pass(5000);
    EXPECT_THAT(source.calls[Api::fetch], testing::AllOf(testing::Ge(4), testing::Le(5)));
    EXPECT_EQ(condition(), "retrying");
    source.failing.clear();
    EXPECT_TRUE(within(2000, [&] { return condition() == "caught up"; }));
    EXPECT_EQ(log_end("events"), 20);
}

TEST_F(CopierTest, ASilentSourceIsNotCaughtUpWith) {
    start();
    ASSERT_EQ(condition(), "caught up");
    source.delayed = {Api::fetch};
    pass(5000);
    EXPECT_EQ(condition(), "catching up");
    EXPECT_GE(progress().lag_ms, 4500);
}

TEST_F(CopierTest, LeavesASilentBrokerForTheNewLeaderAndIgnoresItsLateResponse) {
    start();
    source.delayed_brokers = {base::BrokerId{0}};
    source.log("events").end = 30;
    pass(100);
    source.log("events") = {.end = 15, .leader = base::BrokerId{1}};
    EXPECT_TRUE(within(5000, [&] { return log_end("events") == 15; }));
    source.delayed_brokers.clear();
    pass(1000);
    EXPECT_EQ(log_end("events"), 15);
}

TEST_F(CopierTest, AppendsNoResponseThatArrivesAfterAPause) {
    source.add_topic("other");  // keeps the connection open
    start();
    source.delayed = {Api::fetch};
    source.log("events").end = 20;
    pass(600);
    act(Action::pause, Topics{"events"});
    source.delayed.clear();
    pass(1000);
    EXPECT_EQ(log_end("events"), 10);
    act(Action::resume, Topics{"events"});
    EXPECT_TRUE(within(1000, [&] { return log_end("events") == 20; }));
}

TEST_F(CopierTest, AFailoverEndsWithoutTheSourceAndDespiteLostReports) {
    start();
    source.is_down = controller_faults.is_down = true;
    act(Action::failover);
    pass(1000);
    EXPECT_EQ(state("events"), State::stopping);
    controller_faults.is_down = false;
    EXPECT_TRUE(within(100, [&] { return state("events") == State::writable; }));
    EXPECT_EQ(copied("events").copied_end, 10);
}

TEST_F(CopierTest, MissedRecordsStopOnlyTheirPartitionUntilTheLossIsAccepted) {
    source.add_topic("other");
    start();
    source.log("events") = {.end = 30, .start = 20};
    source.log("other").end = 3;
    pass(1000);
    act(Action::resume);
    pass(1000);
    EXPECT_EQ(failure("events"), base::CopyFailure::records_missed);
    EXPECT_EQ(log_end("events"), 10);
    EXPECT_EQ(log_end("other"), 3);
    alter({{"skip.missed.records", "true"}});
    act(Action::resume);
    pass(2000);
    EXPECT_EQ(log_end("events"), 30);
    EXPECT_EQ(progress().missed_records, 10);
}

TEST_F(CopierTest, AShorterSourceStopsThePartitionOnlyIfItStaysShorter) {
    start();
    source.log("events").end = 6;
    pass(1000);
    source.log("events").end = 12;
    ASSERT_TRUE(within(2000, [&] { return log_end("events") == 12; }));
    source.log("events").end = 6;
    EXPECT_TRUE(within(6000, [&] { return failure("events") == base::CopyFailure::diverged; }));
    EXPECT_EQ(log_end("events"), 12);
}

TEST_F(CopierTest, AnEmptyCopyNoticesMissedRecordsInALaterLeaderEpoch) {
    source.add_topic("empty");
    start();
    act(Action::failover);
    ASSERT_TRUE(within(1000, [&] { return state("empty") == State::writable; }));
    source.log("empty") = {.end = 10, .start = 6};
    const auto topic = image().topic("empty");
    submit({.action = Action::reverse,
            .reversals = {{"empty", topic->id, topic->copy->source_topic_id, {0}, {}, true}}});
    EXPECT_TRUE(
        within(2000, [&] { return failure("empty") == base::CopyFailure::records_missed; }));
}

TEST_F(CopierTest, KeepsToTheRateLimit) {
    source.log("events").end = 1000;
    create({{"max.bytes.per.second", "760"}});  // 10 batches
    pass(5000);
    const base::Offset before = log_end("events");
    pass(5000);
    EXPECT_THAT(log_end("events") - before, testing::AllOf(testing::Ge(45), testing::Le(55)));
}

}  // namespace
}  // namespace broker::linking
