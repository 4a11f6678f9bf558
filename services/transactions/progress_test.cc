// Markers, timeouts, failovers and expiry: everything that happens without a request. A test that
// reproduces a Kafka bug cites its issue.
#include "services/transactions/fixture.h"

namespace transactions {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

// KAFKA-21349: the coordinator's log ended with a Prepare that the next one did not have.
TEST_F(TransactionsTest, NoMarkerIsSentBeforeItsPrepareIsCommitted) {
    const auto p = begin();
    end(p, true);
    EXPECT_THAT(markers, IsEmpty());
    fail_over();
    EXPECT_THAT(markers, IsEmpty());
    EXPECT_EQ(state(), State::ongoing);
    pass(60'000);
    persist();
    ASSERT_THAT(markers, SizeIs(1));
    EXPECT_FALSE(markers[0].commit) << "the one outcome that any partition is told";
    // KAFKA-20785: the client sends its commit again.
    EXPECT_EQ(error(end(p, true)), ErrorCode::producer_fenced);
    mark();
    persist();
    EXPECT_EQ(error(end(p, true)), ErrorCode::producer_fenced);
}

TEST_F(TransactionsTest, TheNextCoordinatorSendsTheMarkersOfAPreparedTransaction) {
    const auto p = begin();
    end(p, true);
    persist();
    const auto before = markers.at(0);
    fail_over();
    ASSERT_THAT(markers, SizeIs(1));
    EXPECT_EQ(markers[0].producer, before.producer);
    EXPECT_EQ(markers[0].partitions, before.partitions);
    EXPECT_TRUE(markers[0].commit);
    EXPECT_EQ(markers[0].id.coordinator_epoch, epoch);
    // KAFKA-16352: results for the previous coordinator's markers.
    for (const auto& partition : before.partitions)
        collect(ids->marked(now(), before.id, partition, ErrorCode::none));
    EXPECT_THAT(writes, IsEmpty());
    mark();
    persist();
    EXPECT_EQ(state(), State::complete_commit);
    EXPECT_EQ(response(end(p, true)).producer, (Producer{p.id, 1})) << "the client asks again";
}

// KAFKA-20090, 20310
TEST_F(TransactionsTest, ThePreparedProducerIdOutlivesTheCoordinator) {
    log.push_back(to_record("ord",
                            {.producer = {7, last_client_epoch},
                             .timeout_ms = 60'000,
                             .state = State::ongoing,
                             .partitions = {{"a", 0}},
                             .last_update = now().wall,
                             .start = now().wall},
                            2));
    fail_over();
    const auto ended = end({7, last_client_epoch}, true);
    persist();
    const auto next = response(ended).producer;
    EXPECT_EQ(next, (Producer{101, 0}));
    fail_over();
    mark();
    persist();
    EXPECT_EQ(producer(), next);
    EXPECT_EQ(response(end({7, last_client_epoch}, true)).producer, next);
}

// KAFKA-20734: a partition without a leader must not be treated as deleted.
TEST_F(TransactionsTest, AMarkerIsSentUntilItsPartitionHasIt) {
    using enum ErrorCode;
    const auto p = begin({{"a", 0}, {"b", 1}});
    end(p, true);
    persist();
    const auto sent = markers.at(0);
    markers.clear();
    collect(ids->marked(now(), sent.id, {"a", 0}, none));
    collect(ids->marked(now(), sent.id, {"b", 1}, leader_not_available));
    for (const auto error :
         {unknown_topic_or_partition, not_leader_or_follower, request_timed_out, network_exception,
          not_enough_replicas, not_enough_replicas_after_append, kafka_storage_error,
          invalid_producer_epoch, transaction_coordinator_fenced}) {
        EXPECT_THAT(markers, IsEmpty());
        pass(1'000);
        ASSERT_THAT(markers, SizeIs(1));
        EXPECT_THAT(markers[0].partitions, ElementsAre(Partition{"b", 1}));
        mark(error);
        EXPECT_EQ(state(), State::prepare_commit);
    }
    pass(1'000);
    mark();
    persist();
    EXPECT_EQ(state(), State::complete_commit);
}

TEST_F(TransactionsTest, MarkerRetriesBackOff) {
    const auto p = begin({{"a", 0}});
    end(p, true);
    persist();
    int sent = 0;
    for (const auto until = time + 60'000; time < until; pass(1))
        while (!markers.empty()) {
            ++sent;
            mark(ErrorCode::leader_not_available);
        }
    EXPECT_GT(sent, 60);
    EXPECT_LT(sent, 70);
}

// KAFKA-10080
TEST_F(TransactionsTest, TheCompleteRecordIsWrittenOnce) {
    const auto p = begin({{"a", 0}, {"b", 1}});
    end(p, true);
    persist();
    const auto sent = markers.at(0);
    mark();
    for (const auto& partition : sent.partitions)
        collect(ids->marked(now(), sent.id, partition, ErrorCode::none));
    EXPECT_THAT(writes, SizeIs(1));
    persist();
    add({p.id, 1}, {{"a", 0}});
    persist();
    collect(ids->marked(now(), sent.id, {"a", 0}, ErrorCode::none));
    EXPECT_EQ(state(), State::ongoing);
    EXPECT_THAT(writes, IsEmpty());
}

TEST_F(TransactionsTest, TheCompleteRecordIsRetriedUntilItIsCommitted) {
    const auto p = begin();
    end(p, true);
    persist();
    mark();
    for (int i = 0; i < 3; ++i) {
        persist(ErrorCode::not_enough_replicas);
        EXPECT_THAT(writes, IsEmpty());
        pass(config.write_retry_ms);
    }
    persist();
    EXPECT_EQ(state(), State::complete_commit);
}

TEST_F(TransactionsTest, TheNextTransactionBeginsWithTheEndOfTheLast) {
    struct Case {
        ErrorCode completed, added;  // the outcomes of the two writes
        State state;
    };
    const auto none = ErrorCode::none, failed = ErrorCode::not_enough_replicas;
    for (const auto& one : {Case{none, none, State::ongoing}, Case{failed, none, State::ongoing},
                            Case{none, failed, State::complete_commit},
                            Case{failed, failed, State::complete_commit}}) {
        const auto ended = end(begin(), true);
        persist();
        const auto next = response(ended).producer;
        const auto early = add(next, {{"c", 0}});
        EXPECT_EQ(error(early), ErrorCode::concurrent_transactions) << "markers are on their way";
        mark();
        EXPECT_EQ(error(add({next.id, 99}, {{"c", 0}})), ErrorCode::concurrent_transactions);
        const auto added = add(next, {{"c", 0}});
        EXPECT_EQ(error(add(next, {{"d", 0}})), ErrorCode::concurrent_transactions);
        ASSERT_THAT(writes, SizeIs(2));
        persist(one.completed);
        EXPECT_FALSE(responses.contains(added));
        persist(one.added);
        EXPECT_EQ(error(added), one.added == none ? none : ErrorCode::coordinator_not_available);
        pass(config.write_retry_ms);
        persist_all();
        EXPECT_EQ(state(), one.state);
        fail_over();
        EXPECT_EQ(state(), one.state);
        EXPECT_EQ(ids->find("ord")->partitions.size(), one.state == State::ongoing ? 1u : 0u);
        EXPECT_EQ(producer(), next);
        end(next, false);
        persist_all();
        if (!markers.empty()) mark();
        persist_all();
    }
}

// KAFKA-5268
TEST_F(TransactionsTest, ACompleteTransactionLeavesItsPartitions) {
    const auto p = begin({{"a", 0}});
    end(p, true);
    persist();
    mark();
    persist();
    EXPECT_THAT(ids->verify({"ord", {p.id, 1}, {{"a", 0}}}),
                ElementsAre(ErrorCode::transaction_abortable));
    add({p.id, 1}, {{"a", 0}});
    persist();
    end({p.id, 1}, true);
    persist();
    EXPECT_THAT(markers.at(0).partitions, ElementsAre(Partition{"a", 0}));
}

// KAFKA-6119, 5231
TEST_F(TransactionsTest, ATransactionThatTimesOutIsFencedBeforeItIsAborted) {
    const auto p = begin();
    pass(59'999);
    EXPECT_THAT(writes, IsEmpty());
    pass(1);
    ASSERT_THAT(writes, SizeIs(1));
    persist();
    ASSERT_THAT(markers, SizeIs(1));
    EXPECT_EQ(markers[0].producer, (Producer{p.id, 1}));
    EXPECT_FALSE(markers[0].commit);
    mark();
    persist();
    EXPECT_EQ(state(), State::complete_abort);
    EXPECT_EQ(error(add(p, {{"a", 0}})), ErrorCode::producer_fenced);
    EXPECT_EQ(error(end(p, true, 0)), ErrorCode::producer_fenced);
    // The client may reinitialize with its last epoch.
    const auto back = initialize(p);
    persist();
    EXPECT_EQ(response(back).producer, (Producer{p.id, 1}));
}

TEST_F(TransactionsTest, ATimeoutTakesEffectAtTheNextPeriodicCheck) {
    config.timeout_check_ms = 10'000;
    pass(1'000);
    begin();
    pass(68'999);
    EXPECT_THAT(writes, IsEmpty());
    pass(1);
    persist();
    EXPECT_EQ(state(), State::prepare_abort);
}

TEST_F(TransactionsTest, AnOverdueTransactionCanCommitBeforeThePeriodicCheck) {
    config.timeout_check_ms = 10'000;
    pass(1'000);
    const auto p = begin();
    pass(65'000);
    const auto ended = end(p, true);
    persist();
    EXPECT_EQ(error(ended), ErrorCode::none);
}

TEST_F(TransactionsTest, AFailedTimeoutWriteIsRetried) {
    const auto p = begin();
    pass(60'000);
    for (int i = 0; i < 3; ++i) {
        persist(ErrorCode::not_enough_replicas);
        EXPECT_THAT(writes, IsEmpty());
        pass(config.write_retry_ms);
    }
    persist();
    EXPECT_EQ(producer(), (Producer{p.id, 1}));
}

TEST_F(TransactionsTest, APendingCommitWinsAgainstTheTimeout) {
    const auto p = begin();
    const auto ended = end(p, true);
    pass(60'000);
    EXPECT_THAT(writes, SizeIs(1));
    persist();
    EXPECT_EQ(error(ended), ErrorCode::none);
    pass(60'000);
    EXPECT_EQ(state(), State::prepare_commit);
}

// KAFKA-8803
TEST_F(TransactionsTest, TimeoutsFireThoughTheWallClockIsSetBack) {
    begin();
    pass(30'000);
    wall_step = -600'000;
    fail_over();
    pass(59'999);
    EXPECT_THAT(writes, IsEmpty()) << "this coordinator can't know how long it has been open";
    pass(1);
    persist();
    mark();
    persist();
    EXPECT_EQ(state(), State::complete_abort);
}

TEST_F(TransactionsTest, ATimeoutCountsFromTheTransactionsStart) {
    begin();
    pass(50'000);
    fail_over();
    pass(9'999);
    EXPECT_THAT(writes, IsEmpty());
    pass(1);
    EXPECT_THAT(writes, SizeIs(1));
}

TEST_F(TransactionsTest, PartitionsWithoutAMarkerAreKnown) {
    EXPECT_EQ(ids->unmarked("ord"), nullptr);
    const auto p = begin();
    EXPECT_EQ(ids->unmarked("ord"), nullptr);
    end(p, true);
    persist();
    const auto sent = markers.at(0);
    collect(ids->marked(now(), sent.id, {"a", 0}, ErrorCode::none));
    collect(ids->marked(now(), sent.id, {"b", 1}, ErrorCode::leader_not_available));
    ASSERT_NE(ids->unmarked("ord"), nullptr);
    EXPECT_THAT(*ids->unmarked("ord"), ElementsAre(Partition{"b", 1}));
    collect(ids->marked(now(), sent.id, {"b", 1}, ErrorCode::none));
    EXPECT_EQ(ids->unmarked("ord"), nullptr);
}

TEST_F(TransactionsTest, AnUnusedIdExpires) {
    begin();
    initialize({}, "idle");
    persist();
    time += config.expiration_ms - 1;
    collect(ids->expire(now()));
    EXPECT_THAT(writes, IsEmpty());
    time += 1;
    collect(ids->expire(now()));
    ASSERT_THAT(writes, SizeIs(1)) << "not the one with an open transaction";
    EXPECT_EQ(writes[0].record, tombstone("idle"));
    EXPECT_EQ(error(initialize({}, "idle")), ErrorCode::concurrent_transactions);
    // KAFKA-7519: the id remains usable, and expires on the next attempt.
    persist(ErrorCode::not_enough_replicas);
    EXPECT_NE(ids->find("idle"), nullptr);
    collect(ids->expire(now()));
    persist();
    EXPECT_EQ(ids->find("idle"), nullptr);
    fail_over();
    EXPECT_EQ(ids->find("idle"), nullptr);
}

}  // namespace
}  // namespace transactions
