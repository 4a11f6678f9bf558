#include "services/transactions/coordinator_fixture.h"

#include "common/base/logged_text.h"

namespace transactions {
namespace {

using base::LoggedText;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

const std::set<Partition> one_partition{{"a", 0}};

TEST_F(TransactionCoordinatorTest, AChangeIsAcknowledgedOnceItsRecordIsOnDisk) {
    const auto initialized = initialize();
    shards.run_posted();
    EXPECT_FALSE(*initialized);
    EXPECT_EQ(state(), "TRANSACTIONAL_ID_NOT_FOUND");
    const auto response = settled(initialized);
    EXPECT_EQ(response.error, ErrorCode::none);
    EXPECT_EQ(response.producer, (Producer{101, 0}));
    EXPECT_EQ(state(), "Empty");
}

TEST_F(TransactionCoordinatorTest, MarkersAreSentOnceTheDecisionIsOnDisk) {
    const auto producer = begin({{"a", 0}, {"b", 1}});
    const auto ended = end(producer);
    shards.run_posted();
    EXPECT_TRUE(environment.markers.empty());
    EXPECT_EQ(settled(ended).producer, (Producer{101, 1}));
    ASSERT_EQ(environment.markers.size(), 1u);
    const auto& sent = environment.markers.front().first;
    EXPECT_TRUE(sent.commit);
    EXPECT_EQ(sent.producer, (Producer{101, 1}));
    EXPECT_EQ(sent.partitions.size(), 2u);
    EXPECT_EQ(state(), "PrepareCommit");
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit");
}

class CommitHoldTest : public TransactionCoordinatorTest {
  protected:
    bool hold(base::Uuid cut = {1, 1}) {
        coordinators->hold_commits(shards.at(0), cut, milliseconds(500),
                                   [this](auto all) { selected_ = std::move(all); });
        shards.run_posted();
        return !selected_.empty();
    }
    bool release(base::Uuid cut = {1, 1}) {
        coordinators->release_commits(shards.at(0), cut,
                                      [this](auto all) { selected_ = std::move(all); });
        shards.run_posted();
        return !selected_.empty();
    }

  private:
    std::vector<int32_t> selected_;
};

TEST_F(CommitHoldTest, ACommitWaitsForTheRelease) {
    const auto producer = begin();
    EXPECT_TRUE(hold());
    const auto ended = end(producer);
    pass(100);
    EXPECT_EQ(state(), "Ongoing");
    EXPECT_TRUE(hold());
    EXPECT_FALSE(hold({2, 2}));
    EXPECT_FALSE(release({2, 2}));
    EXPECT_TRUE(release());
    EXPECT_EQ(settled(ended).error, ErrorCode::none);
}

TEST_F(CommitHoldTest, AnAbortDoesNotWait) {
    const auto producer = begin();
    EXPECT_TRUE(hold());
    EXPECT_EQ(settled(end(producer, false)).error, ErrorCode::none);
    EXPECT_TRUE(hold());
}

TEST_F(CommitHoldTest, AnEarlierCommitMustHaveItsMarkers) {
    const auto ended = end(begin());
    EXPECT_FALSE(hold()) << "its record is not on disk";
    settled(ended);
    EXPECT_FALSE(hold());
    mark();
    EXPECT_TRUE(hold());
}

TEST_F(CommitHoldTest, ItEndsByItself) {
    const auto producer = begin();
    EXPECT_TRUE(hold());
    const auto ended = end(producer);
    pass(600);
    EXPECT_EQ(settled(ended).error, ErrorCode::none);
    EXPECT_FALSE(release());
}

TEST_F(CommitHoldTest, ItEndsWithTheLeadership) {
    const auto producer = begin();
    EXPECT_TRUE(hold());
    const auto ended = end(producer);
    fail_over(1);
    EXPECT_EQ(settled(ended).error, ErrorCode::not_coordinator);
    EXPECT_FALSE(release());
}

TEST_F(TransactionCoordinatorTest, ARequestForABusyIdCompletesOnceTheIdIsFree) {
    const auto next = settled(end(begin())).producer;
    const auto added = add(next, one_partition);
    shards.settle();
    EXPECT_FALSE(*added) << "a client would sleep before it asks again";
    const auto before = partition->log().end();
    mark();
    shards.run_posted();
    EXPECT_EQ(partition->log().end(), before + 2) << "both records are written at once";
    EXPECT_EQ(settled(added).error, ErrorCode::none);
    EXPECT_EQ(state(), "Ongoing");
}

TEST_F(TransactionCoordinatorTest, TheLastRecordSharesTheSyncOfTheNextTransaction) {
    const auto next = settled(end(begin())).producer;
    const auto before = partition->log().end();
    mark();
    pass(20);
    EXPECT_EQ(partition->log().end(), before);
    const auto added = add(next, one_partition);
    shards.run_posted();
    EXPECT_EQ(partition->log().end(), before + 2);
    EXPECT_EQ(settled(added).error, ErrorCode::none);
}

TEST_F(TransactionCoordinatorTest, ANewClientDoesNotWaitForTheLastRecordsDelay) {
    settled(end(begin()));
    mark();
    EXPECT_EQ(settled(initialize()).error, ErrorCode::none);
}

TEST_F(TransactionCoordinatorTest, ARequestForABusyIdTimesOut) {
    const auto next = settled(end(begin())).producer;
    const auto added = add(next, one_partition);
    pass(900);
    EXPECT_FALSE(*added);
    pass(200);
    EXPECT_EQ(settled(added).error, ErrorCode::concurrent_transactions);
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit") << "not asked anew";
}

/// The leaders of all partitions that a producer writes to add them at the same time.
TEST_F(TransactionCoordinatorTest, PartitionsThatAreAddedTogetherTakeOneRecord) {
    const auto producer = settled(initialize()).producer;
    const auto before = partition->log().end();
    std::vector<Slot> responses;
    for (int i = 0; i < 50; ++i) responses.push_back(add(producer, {{"a", i}}));
    shards.run_posted();
    EXPECT_EQ(partition->log().end(), before + 1);
    for (int i = 0; i < 50; ++i) responses.push_back(add(producer, {{"b", i}}));
    for (const auto& response : responses) EXPECT_EQ(settled(response).error, ErrorCode::none);
    EXPECT_EQ(partition->log().end(), before + 2);
    settled(end(producer));
    EXPECT_EQ(environment.markers.front().first.partitions.size(), 100u);
}

TEST_F(TransactionCoordinatorTest, ANewClientWaitsUntilTheOpenTransactionIsRolledBack) {
    const auto fenced = begin();
    const auto initialized = initialize();
    shards.settle();
    EXPECT_FALSE(*initialized);
    EXPECT_FALSE(environment.markers.front().first.commit);
    const auto late = end(fenced);
    mark();
    const auto response = settled(initialized);
    EXPECT_EQ(response.error, ErrorCode::none);
    EXPECT_EQ(response.producer, (Producer{101, 2}));
    EXPECT_EQ(settled(late).error, ErrorCode::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, APartitionThatDoesNotExistIsRefused) {
    const auto producer = settled(initialize()).producer;
    environment.missing = {{"a", 1}};
    EXPECT_EQ(settled(add(producer, {{"a", 0}, {"a", 1}})).error,
              ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(state(), "Empty");
}

TEST_F(TransactionCoordinatorTest, VerifyingDoesNotWait) {
    const auto producer = begin();
    add(producer, {{"b", 1}});
    std::vector<ErrorCode> errors;
    coordinators->verify(shards.at(0), {"ord", producer, {{"a", 0}, {"b", 1}}},
                         [&](auto all) { errors = std::move(all); });
    EXPECT_THAT(errors, ElementsAre(ErrorCode::none, ErrorCode::transaction_abortable));
}

TEST_F(TransactionCoordinatorTest, ANewTransactionVersionAppliesFromTheNextEvent) {
    const auto producer = begin();
    environment.version = 0;
    pass(61'000);
    ASSERT_EQ(environment.markers.size(), 1u);
    EXPECT_EQ(environment.markers.front().first.client_version, 0);
    EXPECT_GT(environment.markers.front().first.producer, producer);
}

// ------------------------------------------------------------------------------ time and errors

TEST_F(TransactionCoordinatorTest, ATransactionThatTimesOutIsRolledBackAndItsClientFenced) {
    const auto producer = begin();
    pass(59'000);
    EXPECT_EQ(state(), "Ongoing");
    pass(11'000);
    EXPECT_EQ(state(), "PrepareAbort");
    const auto stats = coordinators->stats(shards.at(0));
    EXPECT_EQ(stats.open, 1u);
    EXPECT_NEAR(stats.overdue_ms, 10'000, 100);
    EXPECT_EQ(stats.timed_out, 1u);
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(settled(end(producer)).error, ErrorCode::producer_fenced);
}

TEST_F(TransactionCoordinatorTest, MarkersThatFailAreSentAgain) {
    settled(end(begin({{"a", 0}, {"b", 1}})));
    mark(ErrorCode::leader_not_available);
    EXPECT_TRUE(environment.markers.empty());
    pass(100);
    ASSERT_EQ(environment.markers.size(), 1u);
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit");
}

TEST_F(TransactionCoordinatorTest, FailingMarkersAreLoggedPeriodically) {
    settled(end(begin({{"a", 0}, {"b", 1}})));
    auto [sent, marked] = std::move(environment.markers.front());
    environment.markers.pop_front();
    marked({"a", 0}, ErrorCode::none);
    marked({"b", 1}, ErrorCode::leader_not_available);
    const LoggedText log;
    const auto fail_for = [&](int seconds) {
        for (; seconds > 0; --seconds) {
            pass(1'000);
            mark(ErrorCode::leader_not_available);
        }
    };
    fail_for(9);
    EXPECT_EQ(log.text(), "") << "another may lead in a moment";
    fail_for(2);
    const auto warning = log.text();
    EXPECT_THAT(warning, HasSubstr("[transactional id ord epoch 1] still in state PrepareCommit"));
    EXPECT_THAT(warning, HasSubstr("failed to write its markers to b-1: LEADER_NOT_AVAILABLE"));
    fail_for(58);
    EXPECT_EQ(log.text(), warning);
    fail_for(3);
    EXPECT_GT(log.text().size(), warning.size());
}

TEST_F(TransactionCoordinatorTest, TheLogDistinguishesAnOperatorFromANewProducer) {
    const LoggedText log;
    begin();
    auto [aborted, reply] = slot();
    coordinators->initialize(shards.at(0),
                             {.transactional_id = "ord", .timeout_ms = 60'000, .by_operator = true},
                             std::move(reply));
    shards.settle();
    EXPECT_THAT(log.text(), HasSubstr("[transactional id ord epoch 1] rolled back ongoing "
                                      "transaction: aborted by an operator, producer fenced"));
    mark();
    EXPECT_EQ(settled(aborted).error, ErrorCode::none);
    EXPECT_THAT(log.text(), Not(HasSubstr("epoch 2] initialized")));
    begin();
    initialize();
    shards.settle();
    EXPECT_THAT(log.text(), HasSubstr("rolled back ongoing transaction, producer fenced by a new"));
}

TEST_F(TransactionCoordinatorTest, ARecordThatIsCertainlyNotWrittenChangesNothing) {
    const auto producer = begin();
    failures = {{ErrorCode::not_enough_replicas}};
    EXPECT_EQ(settled(end(producer)).error, ErrorCode::coordinator_not_available);
    EXPECT_EQ(state(), "Ongoing");
    EXPECT_EQ(settled(end(producer)).error, ErrorCode::none);
}

TEST_F(TransactionCoordinatorTest, AnAppendOfUnknownOutcomeIsLookedUpInTheLog) {
    const auto producer = begin();
    failures = {{ErrorCode::not_enough_replicas_after_append, true}};
    const auto ended = end(producer);
    shards.run_posted();
    ASSERT_TRUE(*ended);
    EXPECT_EQ((*ended)->error, ErrorCode::coordinator_not_available);
    shards.settle();
    EXPECT_EQ(state(), "PrepareCommit");
    ASSERT_EQ(environment.markers.size(), 1u);
    EXPECT_TRUE(environment.markers.front().first.commit);
    mark();
    EXPECT_EQ(settled(end(producer)).producer, (Producer{101, 1})) << "the client asks again";
}

TEST_F(TransactionCoordinatorTest, ASlowWriteFailsItsRequestButStillTakesEffect) {
    const auto initialized = initialize();
    shards.run_posted();  // the sync does not complete
    for (int i = 0; i < 52; ++i) {
        clocks->time += 100;
        shards.pass(milliseconds(100));
        shards.run_posted();
    }
    ASSERT_TRUE(*initialized);
    EXPECT_EQ((*initialized)->error, ErrorCode::coordinator_not_available);
    shards.settle();
    EXPECT_EQ(state(), "Empty");
}

TEST_F(TransactionCoordinatorTest, UnusedIdsExpireByAClockThatCanBeTrusted) {
    settled(initialize());
    clocks->ahead = 8ll * 24 * 3600 * 1000;
    pass(3'601'000);
    EXPECT_EQ(state(), "Empty");
    clocks->ahead = 0;
    clocks->time += 8ll * 24 * 3600 * 1000;
    pass(3'601'000);
    EXPECT_EQ(state(), "TRANSACTIONAL_ID_NOT_FOUND");
    fail_over(1);
    EXPECT_EQ(state(), "TRANSACTIONAL_ID_NOT_FOUND");
}

TEST_F(TransactionCoordinatorTest, LeaderChangesDoNotPostponeExpiration) {
    settled(initialize());
    clocks->time += 8ll * 24 * 3600 * 1000;
    fail_over(1);
    pass(100);
    EXPECT_EQ(state(), "TRANSACTIONAL_ID_NOT_FOUND");
}

// ----------------------------------------------------------------------------------- leadership

TEST_F(TransactionCoordinatorTest, TheNextCoordinatorCompletesAPreparedTransaction) {
    const auto ended = end(begin());
    settled(ended);
    fail_over(1);
    ASSERT_EQ(environment.markers.size(), 1u);
    EXPECT_EQ(environment.markers.front().first.id.coordinator_epoch, 1);
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit");
}

TEST_F(TransactionCoordinatorTest, ATimeoutSurvivesAFailover) {
    begin();
    pass(40'000);
    fail_over(1);
    EXPECT_EQ(state(), "Ongoing");
    pass(21'000);
    EXPECT_EQ(state(), "PrepareAbort");
}

/// A partition that has seen a marker of the new epoch rejects markers of the old one.
TEST_F(TransactionCoordinatorTest, ANewLeaderEpochBeginsANewIncarnation) {
    settled(end(begin()));
    const auto added = add({101, 1}, one_partition);
    auto [sent, marked] = std::move(environment.markers.front());
    environment.markers.clear();
    lead(1);
    EXPECT_EQ(settled(added).error, ErrorCode::not_coordinator);
    ASSERT_EQ(environment.markers.size(), 1u);
    EXPECT_EQ(environment.markers.front().first.id.coordinator_epoch, 1);
    marked({"a", 0}, ErrorCode::none);
    shards.settle();
    EXPECT_EQ(state(), "PrepareCommit") << "the outcome is for the one before";
    mark();
    pass(Config{}.complete_delay_ms);
    EXPECT_EQ(state(), "CompleteCommit");
}

// KAFKA-18137: a read that began under one leadership completes under the next.
TEST_F(TransactionCoordinatorTest, KeepsItsIdsWhenReelectedDuringTheLoad) {
    const auto producer = begin();
    coordinators->remove(0);
    coordinators->lead(0, *partition, 0);
    shards.run_posted();
    ASSERT_EQ(shards.blocking(), 1u) << "it reads the log";
    partition->assign(replication::testing::assigned(1, 1, {0, 1}, {1, 0}));
    coordinators->follow(0, *partition);
    partition->assign(replication::testing::assigned(2, 2, {0, 1}, {0}));
    coordinators->lead(0, *partition, 2);
    shards.settle();
    EXPECT_EQ(state(), "Ongoing");
    EXPECT_EQ(settled(end(producer)).producer, (Producer{101, 1}));
}

TEST_F(TransactionCoordinatorTest, ARequestWaitsForTheLoad) {
    const auto producer = begin();
    coordinators->remove(0);
    EXPECT_EQ(settled(add(producer, one_partition)).error, ErrorCode::not_coordinator);
    coordinators->lead(0, *partition, 0);
    EXPECT_EQ(state(), "COORDINATOR_LOAD_IN_PROGRESS");
    const auto ended = end(producer);
    shards.run_posted();
    EXPECT_FALSE(*ended) << "kafkajs would not ask again after 14";
    EXPECT_EQ(settled(ended).error, ErrorCode::none);
    EXPECT_EQ(state(), "PrepareCommit");
}

TEST_F(TransactionCoordinatorTest, WaitingForTheLoadTimesOut) {
    const auto producer = begin();
    coordinators->remove(0);
    coordinators->lead(0, *partition, 0);
    const auto ended = end(producer);
    shards.run_posted();  // the read does not complete
    shards.pass(milliseconds(499));
    EXPECT_FALSE(*ended);
    shards.pass(milliseconds(1));
    ASSERT_TRUE(*ended);
    EXPECT_EQ((*ended)->error, ErrorCode::coordinator_load_in_progress);
    shards.settle();
    EXPECT_EQ(state(), "Ongoing") << "it is not carried out later";
}

TEST_F(TransactionCoordinatorTest, RemovalFailsRequestsThatWaitForTheLoad) {
    const auto producer = begin();
    coordinators->remove(0);
    coordinators->lead(0, *partition, 0);
    const auto ended = end(producer);
    coordinators->remove(0);
    ASSERT_TRUE(*ended);
    EXPECT_EQ((*ended)->error, ErrorCode::not_coordinator);
    shards.settle();
    EXPECT_EQ(shards.timers(), 0u);
}

/// Responses that need no write could be stale.
TEST_F(TransactionCoordinatorTest, RejectsRequestsWhileAnotherBrokerMayLead) {
    begin();
    partition->assign(replication::testing::assigned(0, 1, {0, 1}, {0, 1}));
    const base::Offset end = partition->log().end();
    partition->receive(replica::Attach{.from = {1},
                                       .broker_epoch = replication::testing::kBrokerEpoch,
                                       .epoch = 0,
                                       .session = 1,
                                       .end = end,
                                       .synced = end,
                                       .last_epoch = 0});
    shards.settle();
    EXPECT_TRUE(partition->replica().attached({1}));
    EXPECT_EQ(state(), "Ongoing");
    session_end = shards.at(0).now() - 1'000;  // as after a pause of the process
    partition->set_in_session(false);
    EXPECT_EQ(state(), "NOT_COORDINATOR");
    session_end = shards.at(0).now() + 60'000;
    partition->set_in_session(true);
    pass(1'000);
    EXPECT_EQ(state(), "Ongoing");
}

TEST_F(TransactionCoordinatorTest, RemovalFailsAllWaitingRequests) {
    const auto next = settled(end(begin())).producer;
    const auto busy = add(next, one_partition);
    auto [other, reply] = slot();
    coordinators->initialize(shards.at(0), {"pay", 60'000}, std::move(reply));
    bool done = false;
    coordinators->remove(0, [&] { done = true; });
    EXPECT_TRUE(done);
    ASSERT_TRUE(*busy && *other);
    EXPECT_EQ((*busy)->error, ErrorCode::not_coordinator);
    EXPECT_EQ((*other)->error, ErrorCode::not_coordinator);
    shards.settle();
    EXPECT_EQ(shards.timers(), 0u);
}

TEST_F(TransactionCoordinatorTest, ListsTheTransactionsServedHere) {
    begin();
    const auto listed = list({.state_filters = {"Ongoing", "Dead", "Odd"}}).rows();
    ASSERT_EQ(listed.size(), 1u);
    EXPECT_EQ(listed[0].transactional_id, "ord");
}

}  // namespace
}  // namespace transactions
