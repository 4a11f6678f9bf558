// The state tables of Kafka's protocol, row by row.
#include "services/transactions/decisions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <vector>

namespace transactions {
namespace {

using enum kafka::ErrorCode;
using kafka::ErrorCode;

constexpr DecisionContext context{.now = 5'000, .transaction_version = 2, .new_id = 77};
constexpr std::array all_states{State::empty,           State::ongoing,
                                State::prepare_commit,  State::prepare_abort,
                                State::complete_commit, State::complete_abort};

/// Producer 7 at epoch 10. If it has ended a transaction, it did so at epoch 9.
TransactionValue value_in(State state) {
    TransactionValue value{.producer = {7, 10},
                           .timeout_ms = 1'000,
                           .state = state,
                           .last_update = 4'000,
                           .client_version = 2};
    if (state == State::ongoing || is_prepared(state)) value.partitions = {{"a", 0}, {"a", 1}};
    if (state != State::empty) value.start = 3'000;
    if (is_prepared(state) || is_complete(state)) value.last_epoch = 9;
    if (is_complete(state)) value.previous_producer_id = 7;
    return value;
}

Decision end(const TransactionValue& value, Producer producer, bool commit, int16_t version) {
    return end(value, {"ord", producer, commit, version}, context);
}

struct Row {
    State before;
    int16_t epoch;
    bool commit;
    ErrorCode error;
    std::optional<State> after;
};

void expect(const std::vector<Row>& rows, int16_t version) {
    for (const auto& row : rows) {
        const auto d = end(value_in(row.before), {7, row.epoch}, row.commit, version);
        const auto description = testing::Message()
                                 << "state " << static_cast<int>(row.before) << " epoch "
                                 << row.epoch << (row.commit ? " commit" : " abort");
        EXPECT_EQ(d.error, row.error) << description;
        EXPECT_EQ(d.next.has_value(), row.after.has_value()) << description;
        if (d.next && row.after) {
            EXPECT_EQ(d.next->state, *row.after) << description;
        }
    }
}

TEST(TransactionDecisions, AnEndWithAnEpochBump) {
    using enum State;
    constexpr bool commits = true, aborts = false;
    constexpr auto none = ErrorCode::none;
    expect(
        {
            {ongoing, 10, commits, none, prepare_commit},
            {ongoing, 10, aborts, none, prepare_abort},
            {ongoing, 9, commits, producer_fenced, {}},
            {ongoing, 9, aborts, producer_fenced, {}},
            // There is no open transaction, but the epoch is still bumped.
            {empty, 10, commits, none, prepare_commit},
            {empty, 10, aborts, none, prepare_abort},
            {empty, 9, aborts, producer_fenced, {}},
            {complete_commit, 10, commits, none, prepare_commit},
            {complete_commit, 10, aborts, none, prepare_abort},
            {complete_abort, 10, commits, none, prepare_commit},
            {complete_abort, 10, aborts, none, prepare_abort},
            // Retries.
            {prepare_commit, 9, commits, concurrent_transactions, {}},
            {prepare_commit, 9, aborts, invalid_txn_state, {}},
            {prepare_abort, 9, aborts, concurrent_transactions, {}},
            {prepare_abort, 9, commits, producer_fenced, {}},
            {complete_commit, 9, commits, none, {}},
            {complete_commit, 9, aborts, invalid_txn_state, {}},
            {complete_abort, 9, aborts, none, {}},
            {complete_abort, 9, commits, producer_fenced, {}},
            // The end of the next transaction, before this one is complete.
            {prepare_commit, 10, aborts, concurrent_transactions, {}},
            {prepare_abort, 10, commits, concurrent_transactions, {}},
            {complete_commit, 8, commits, producer_fenced, {}},
            {complete_abort, 8, aborts, producer_fenced, {}},
            {complete_abort, 11, aborts, producer_fenced, {}},
        },
        2);
}

TEST(TransactionDecisions, AnEndWithTheSameEpoch) {
    using enum State;
    constexpr bool commits = true, aborts = false;
    constexpr auto none = ErrorCode::none;
    expect(
        {
            {ongoing, 10, commits, none, prepare_commit},
            {ongoing, 10, aborts, none, prepare_abort},
            {prepare_commit, 10, commits, concurrent_transactions, {}},
            {prepare_commit, 10, aborts, invalid_txn_state, {}},
            {prepare_abort, 10, aborts, concurrent_transactions, {}},
            {prepare_abort, 10, commits, invalid_txn_state, {}},
            {complete_commit, 10, commits, none, {}},
            {complete_commit, 10, aborts, invalid_txn_state, {}},
            {complete_abort, 10, aborts, none, {}},
            {complete_abort, 10, commits, invalid_txn_state, {}},
            {empty, 10, commits, invalid_txn_state, {}},
            {empty, 10, aborts, invalid_txn_state, {}},
        },
        0);
    for (const auto state : all_states) {
        EXPECT_EQ(end(value_in(state), {7, 9}, true, 0).error, producer_fenced);
        EXPECT_EQ(end(value_in(state), {8, 10}, true, 0).error, invalid_producer_id_mapping);
    }
}

TEST(TransactionDecisions, AnEndBumpsTheEpochAndReturnsIt) {
    const auto d = end(value_in(State::ongoing), {7, 10}, true, 2);
    EXPECT_EQ(d.next->producer, (Producer{7, 11}));
    EXPECT_EQ(d.next->last_epoch, 10);
    EXPECT_EQ(d.producer, (Producer{7, 11}));
    const auto done = complete(*d.next, 6'000);
    EXPECT_EQ(done.producer, d.producer);
    EXPECT_TRUE(done.partitions.empty());
    EXPECT_EQ(end(done, {7, 10}, true, 2).producer, d.producer) << "a repeated request";

    const auto old = end(value_in(State::ongoing), {7, 10}, true, 0);
    EXPECT_EQ(old.next->producer, (Producer{7, 10}));
}

// KAFKA-20090, 20310
TEST(TransactionDecisions, ACommitAtTheLastEpochPreparesTheNextProducerId) {
    auto value = value_in(State::ongoing);
    value.producer.epoch = last_client_epoch;
    const auto d = end(value, {7, last_client_epoch}, true, 2);
    ASSERT_TRUE(d.uses_new_id);
    EXPECT_EQ(d.next->producer, (Producer{7, 32'767})) << "markers are of the old one";
    EXPECT_EQ(d.producer, (Producer{77, 0}));
    // The client continues with the new producer id while the markers are in flight.
    EXPECT_EQ(add(*d.next, {"ord", {77, 0}, {{"b", 0}}, 2}, context).error,
              concurrent_transactions);
    EXPECT_EQ(end(*d.next, {77, 0}, false, 2).error, concurrent_transactions);
    EXPECT_EQ(end(*d.next, {7, last_client_epoch}, true, 2).error, concurrent_transactions);

    const auto done = complete(*d.next, 6'000);
    EXPECT_EQ(done.producer, d.producer);
    const auto repeated = end(done, {7, last_client_epoch}, true, 2);
    EXPECT_EQ(repeated.error, none);
    EXPECT_EQ(repeated.producer, d.producer);
    EXPECT_FALSE(repeated.next);
    EXPECT_EQ(end(done, {7, last_client_epoch}, false, 2).error, invalid_txn_state);
}

// KAFKA-19367
TEST(TransactionDecisions, AFenceAtTheLastEpochLeavesNoneForAClient) {
    auto value = value_in(State::ongoing);
    value.producer.epoch = last_client_epoch;
    const auto fenced = fence(value, last_client_epoch, context);
    EXPECT_EQ(fenced.producer, (Producer{7, 32'767}));
    const auto done = complete(fenced, 6'000);
    EXPECT_EQ(end(done, {7, last_client_epoch}, false, 2).error, producer_fenced);
    const auto again = initialize(&done, {"ord", 1'000, {7, last_client_epoch}}, context);
    EXPECT_EQ(again.producer, (Producer{77, 0}));
    EXPECT_TRUE(again.uses_new_id);
    EXPECT_EQ(fence(fenced, -1, context).producer.epoch, 32'767) << "no overflow";
}

TEST(TransactionDecisions, AFencedClientOfTheOldProtocolIsNotTakenForARetry) {
    // It was at epoch 9 when the current client took over, which has since committed at 10.
    auto value = value_in(State::complete_commit);
    value.client_version = 0;
    EXPECT_EQ(end(value, {7, 9}, true, 2).error, producer_fenced);
}

TEST(TransactionDecisions, ANewClientFencesThePreviousOne) {
    const auto first = initialize(nullptr, {"ord", 1'000}, context);
    EXPECT_EQ(first.producer, (Producer{77, 0}));
    EXPECT_TRUE(first.uses_new_id);
    for (const auto state : {State::empty, State::complete_commit, State::complete_abort}) {
        const auto value = value_in(state);
        const auto d = initialize(&value, {"ord", 2'000}, context);
        EXPECT_EQ(d.error, none);
        EXPECT_EQ(d.producer, (Producer{7, 11}));
        EXPECT_EQ(d.next->state, State::empty);
        EXPECT_EQ(d.next->timeout_ms, 2'000);
        EXPECT_EQ(d.next->start, -1);
        // The previous client may not return.
        EXPECT_EQ(initialize(&*d.next, {"ord", 1'000, {7, 10}}, context).error, producer_fenced);
    }
    for (const auto state : {State::prepare_commit, State::prepare_abort}) {
        const auto value = value_in(state);
        EXPECT_EQ(initialize(&value, {"ord", 2'000}, context).error, concurrent_transactions);
        EXPECT_FALSE(initialize(&value, {"ord", 2'000}, context).next);
    }
}

TEST(TransactionDecisions, AnOpenTransactionIsAbortedFirst) {
    const auto value = value_in(State::ongoing);
    const auto d = initialize(&value, {"ord", 2'000}, context);
    EXPECT_EQ(d.error, concurrent_transactions) << "the client asks again";
    EXPECT_EQ(d.next->state, State::prepare_abort);
    EXPECT_EQ(d.next->producer, (Producer{7, 11}));
    const auto done = complete(*d.next, 6'000);
    EXPECT_EQ(initialize(&done, {"ord", 2'000}, context).producer, (Producer{7, 12}));
    EXPECT_EQ(end(done, {7, 10}, false, 2).error, producer_fenced) << "the one before";
}

TEST(TransactionDecisions, AResumingClientSuppliesItsEpoch) {
    const auto value = value_in(State::empty);
    const auto d = initialize(&value, {"ord", 1'000, {7, 10}}, context);
    EXPECT_EQ(d.producer, (Producer{7, 11}));
    const auto repeated = initialize(&*d.next, {"ord", 1'000, {7, 10}}, context);
    EXPECT_EQ(repeated.error, none);
    EXPECT_EQ(repeated.producer, (Producer{7, 11})) << "the answer was lost";
    for (const Producer other : {Producer{7, 9}, Producer{7, 12}, Producer{8, 10}})
        EXPECT_EQ(initialize(&*d.next, {"ord", 1'000, other}, context).error, producer_fenced);

    // A late duplicate does not affect the transaction that has begun since.
    const auto open = add(*d.next, {"ord", {7, 11}, {{"a", 0}}, 2}, context);
    const auto late = initialize(&*open.next, {"ord", 1'000, {7, 10}}, context);
    EXPECT_EQ(late.error, none);
    EXPECT_FALSE(late.next);
    // Nor does a client that has been fenced.
    EXPECT_FALSE(initialize(&*open.next, {"ord", 1'000, {7, 9}}, context).next);
}

TEST(TransactionDecisions, ANewProducerIdWhenTheEpochsAreUsedUp) {
    auto value = value_in(State::empty);
    value.producer.epoch = last_client_epoch;
    const auto d = initialize(&value, {"ord", 1'000, {7, last_client_epoch}}, context);
    EXPECT_EQ(d.producer, (Producer{77, 0}));
    const auto repeated = initialize(&*d.next, {"ord", 1'000, {7, last_client_epoch}}, context);
    EXPECT_EQ(repeated.producer, (Producer{77, 0}));
    EXPECT_FALSE(repeated.uses_new_id);
    // A repeated request for the last epoch itself.
    value.last_epoch = last_client_epoch - 1;
    EXPECT_EQ(initialize(&value, {"ord", 1'000, {7, last_client_epoch - 1}}, context).producer,
              value.producer);
}

TEST(TransactionDecisions, ATransactionBeginsWithItsFirstPartition) {
    for (const auto state : {State::empty, State::complete_commit, State::complete_abort}) {
        const auto d = add(value_in(state), {"ord", {7, 10}, {{"b", 3}}, 2}, context);
        EXPECT_EQ(d.error, none);
        EXPECT_EQ(d.next->state, State::ongoing);
        EXPECT_EQ(d.next->start, context.now);
        EXPECT_EQ(d.next->partitions, (std::set<Partition>{{"b", 3}}));
    }
    const auto more =
        add(value_in(State::ongoing), {"ord", {7, 10}, {{"a", 1}, {"b", 3}}, 2}, context);
    EXPECT_EQ(more.next->start, 3'000) << "its time-out goes on";
    EXPECT_EQ(more.next->partitions.size(), 3u);
    EXPECT_FALSE(add(value_in(State::ongoing), {"ord", {7, 10}, {{"a", 1}}, 2}, context).next);
    EXPECT_FALSE(add(value_in(State::empty), {"ord", {7, 10}, {}, 2}, context).next);
}

TEST(TransactionDecisions, OnlyTheProducerAddsToItsTransaction) {
    for (const auto state : all_states) {
        const bool prepared = is_prepared(state);
        const auto error = [&](Producer p) {
            return add(value_in(state), {"ord", p, {{"a", 1}}, 0}, context).error;
        };
        EXPECT_EQ(error({7, 10}), prepared ? concurrent_transactions : none);
        EXPECT_EQ(error({7, 9}), prepared ? concurrent_transactions : producer_fenced);
        EXPECT_EQ(error({8, 10}), prepared ? concurrent_transactions : invalid_producer_id_mapping);
        EXPECT_EQ(verify(value_in(state), {7, 10}), prepared ? concurrent_transactions : none);
        EXPECT_EQ(verify(value_in(state), {7, 9}), producer_fenced);
        EXPECT_EQ(verify(value_in(state), {8, 10}), invalid_producer_id_mapping);
    }
}

TEST(TransactionDecisions, BeforeKip890AFencedClientStaysOut) {
    const auto done = complete(
        fence(value_in(State::ongoing), 10, {.now = 5'000, .transaction_version = 1, .new_id = -1}),
        6'000);
    EXPECT_EQ(done.producer, (Producer{7, 11}));
    EXPECT_EQ(done.client_version, 0);
    EXPECT_EQ(initialize(&done, {"ord", 1'000, {7, 10}}, context).error, producer_fenced);
}

}  // namespace
}  // namespace transactions
