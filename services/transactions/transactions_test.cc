#include "services/transactions/transactions.h"

#include "services/transactions/fixture.h"

namespace transactions {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

TEST_F(TransactionsTest, ATransactionFromBeginToEnd) {
    const auto first = initialize();
    EXPECT_FALSE(responses.contains(first)) << "before it is committed";
    persist();
    EXPECT_EQ(response(first).producer, (Producer{101, 0}));
    const auto added = add({101, 0}, {{"a", 0}, {"a", 1}});
    EXPECT_FALSE(responses.contains(added));
    persist();
    EXPECT_EQ(error(added), ErrorCode::none);

    const auto ended = end({101, 0}, true);
    EXPECT_FALSE(responses.contains(ended));
    EXPECT_THAT(markers, IsEmpty());
    persist();
    EXPECT_EQ(response(ended).producer, (Producer{101, 1}));
    ASSERT_THAT(markers, SizeIs(1));
    EXPECT_EQ(markers[0].producer, (Producer{101, 1}));
    EXPECT_TRUE(markers[0].commit);
    EXPECT_EQ(markers[0].client_version, 2);
    EXPECT_EQ(markers[0].id.coordinator_epoch, epoch);
    EXPECT_THAT(markers[0].partitions, ElementsAre(Partition{"a", 0}, Partition{"a", 1}));
    EXPECT_EQ(error(add({101, 1}, {{"a", 0}})), ErrorCode::concurrent_transactions);
    mark();
    EXPECT_EQ(state(), State::prepare_commit);
    persist();
    EXPECT_EQ(state(), State::complete_commit);
    add({101, 1}, {{"a", 0}});
    persist();
    EXPECT_EQ(state(), State::ongoing);
}

TEST_F(TransactionsTest, TheOldProtocolKeepsTheEpoch) {
    const auto p = begin({{"a", 0}}, 0);
    const auto ended = end(p, false, 0);
    persist();
    EXPECT_EQ(error(ended), ErrorCode::none);
    EXPECT_EQ(markers[0].producer, p);
    EXPECT_FALSE(markers[0].commit);
    EXPECT_EQ(markers[0].client_version, 0);
    mark();
    persist();
    EXPECT_EQ(producer(), p);
    EXPECT_EQ(error(end(p, false, 0)), ErrorCode::none) << "a repeated request";
    EXPECT_EQ(error(end(p, true, 0)), ErrorCode::invalid_txn_state);
}

TEST_F(TransactionsTest, InvalidRequestsAreRejected) {
    const auto refused = [&](const InitProducerId& request) {
        collect(ids->initialize(now(), request, ++last));
        return error(last);
    };
    EXPECT_EQ(refused({"", 1'000}), ErrorCode::invalid_request);
    EXPECT_EQ(refused({"ord", 1'000, {7, -1}}), ErrorCode::invalid_request);
    EXPECT_EQ(refused({"ord", 1'000, {-1, 7}}), ErrorCode::invalid_request);
    EXPECT_EQ(refused({"ord", 0}), ErrorCode::invalid_transaction_timeout);
    EXPECT_EQ(refused({"ord", 900'001}), ErrorCode::invalid_transaction_timeout);
    EXPECT_EQ(refused({.transactional_id = "ord", .timeout_ms = 1'000, .two_phase_commit = true}),
              ErrorCode::transactional_id_authorization_failed);
    EXPECT_EQ(refused({.transactional_id = "ord", .timeout_ms = 1'000, .keep_prepared = true}),
              ErrorCode::unsupported_version);
    EXPECT_EQ(error(add({7, 0}, {{"a", 0}})), ErrorCode::invalid_producer_id_mapping);
    EXPECT_EQ(error(end({7, 0}, true)), ErrorCode::invalid_producer_id_mapping);
    collect(ids->add(now(), {"", {7, 0}, {{"a", 0}}}, ++last));
    EXPECT_EQ(error(last), ErrorCode::invalid_request);
    collect(ids->end(now(), {"", {7, 0}, true}, ++last));
    EXPECT_EQ(error(last), ErrorCode::invalid_request);
    EXPECT_THAT(writes, IsEmpty());
    EXPECT_EQ(ids->size(), 0u);
}

TEST_F(TransactionsTest, OneChangeAtATime) {
    const auto p = begin();
    const auto more = add(p, {{"c", 0}});
    EXPECT_EQ(error(add(p, {{"d", 0}})), ErrorCode::concurrent_transactions);
    EXPECT_EQ(error(initialize()), ErrorCode::concurrent_transactions);
    EXPECT_EQ(error(end(p, true)), ErrorCode::concurrent_transactions);
    EXPECT_EQ(error(end({p.id, 9}, true)), ErrorCode::concurrent_transactions);
    // The old protocol's order of checks.
    EXPECT_EQ(error(end(p, true, 0)), ErrorCode::concurrent_transactions);
    EXPECT_EQ(error(end({p.id, 9}, true, 0)), ErrorCode::producer_fenced);
    EXPECT_EQ(error(end({9, 0}, true, 0)), ErrorCode::invalid_producer_id_mapping);
    persist();
    EXPECT_EQ(error(more), ErrorCode::none);
}

TEST_F(TransactionsTest, PartitionsAreVerifiedAgainstCommittedState) {
    using enum ErrorCode;
    const auto p = begin({{"a", 0}});
    const auto verify = [&](Producer producer_to_check) {
        return ids->verify({"ord", producer_to_check, {{"a", 0}, {"b", 0}}});
    };
    EXPECT_THAT(verify(p), ElementsAre(none, transaction_abortable));
    EXPECT_THAT(verify({p.id, 9}), ElementsAre(producer_fenced, producer_fenced));
    EXPECT_THAT(ids->verify({"other", p, {{"a", 0}}}), ElementsAre(invalid_producer_id_mapping));
    end(p, true);
    EXPECT_THAT(verify(p), ElementsAre(none, transaction_abortable)) << "not committed yet";
    persist();
    EXPECT_THAT(verify({p.id, 1}), ElementsAre(concurrent_transactions, concurrent_transactions));
}

// KAFKA-14880
TEST_F(TransactionsTest, AFailedFirstRecordLeavesNoId) {
    const auto first = initialize();
    persist(ErrorCode::not_enough_replicas);
    EXPECT_EQ(error(first), ErrorCode::coordinator_not_available);
    EXPECT_EQ(ids->size(), 0u);
    const auto again = initialize();
    persist();
    EXPECT_EQ(error(again), ErrorCode::none);
}

// KAFKA-9666
TEST_F(TransactionsTest, AFenceThatFailsSeveralTimesRaisesTheEpochOnce) {
    const auto p = begin();
    for (int i = 0; i < 5; ++i) {
        const auto refused = initialize();
        persist(ErrorCode::not_enough_replicas);
        EXPECT_EQ(error(refused), ErrorCode::coordinator_not_available);
        EXPECT_EQ(producer(), p);
    }
    const auto fencing = initialize();
    persist();
    EXPECT_EQ(error(fencing), ErrorCode::concurrent_transactions);
    EXPECT_EQ(markers[0].producer, (Producer{p.id, 1}));
}

TEST_F(TransactionsTest, RequestsWaitForProducerIds) {
    give_producer_ids = false;
    const auto a = initialize({}, "a");
    const auto b = initialize({}, "b");
    const auto c = initialize({}, "c");
    EXPECT_EQ(producer_ids, 3u);
    collect(ids->new_producer_id(now(), 500));
    persist();
    EXPECT_EQ(response(a).producer, (Producer{500, 0}));
    collect(ids->new_producer_id(now(), kafka::Error{ErrorCode::request_timed_out, ""}));
    EXPECT_EQ(error(b), ErrorCode::coordinator_load_in_progress);
    collect(ids->new_producer_id(now(), 501));
    persist();
    EXPECT_EQ(response(c).producer, (Producer{501, 0}));

    // Two ids are allocated, so one is left for the next request.
    const auto d = initialize({}, "d");
    const auto again = initialize({}, "d");
    collect(ids->new_producer_id(now(), 502));
    collect(ids->new_producer_id(now(), 503));
    EXPECT_EQ(error(again), ErrorCode::concurrent_transactions);
    persist();
    EXPECT_EQ(response(d).producer, (Producer{502, 0}));
    const auto e = initialize({}, "e");
    persist();
    EXPECT_EQ(response(e).producer, (Producer{503, 0}));
}

TEST_F(TransactionsTest, OnlyNewIdsWaitWhileMemoryIsShort) {
    initialize({}, "old");
    persist();
    is_short_of_memory = true;
    EXPECT_EQ(error(initialize({}, "new")), ErrorCode::coordinator_not_available);
    const auto again = initialize({}, "old");
    persist();
    EXPECT_EQ(error(again), ErrorCode::none);
}

TEST_F(TransactionsTest, IdsRecordsAndWaitingRequestsAreBounded) {
    config.ids_max = 2;
    config.record_max_bytes = 200;
    config.waiting_max = 1;
    const auto p = begin({{"a", 0}});
    initialize({}, "second");
    persist();
    EXPECT_EQ(error(initialize({}, "third")), ErrorCode::policy_violation);
    EXPECT_EQ(error(add(p, {{std::string(200, 'x'), 0}})), ErrorCode::policy_violation);
    // An open transaction can still end, however low the limit is.
    config.record_max_bytes = 1;
    const auto ended = end(p, true);
    persist();
    EXPECT_EQ(error(ended), ErrorCode::none);

    config.ids_max = 9;
    give_producer_ids = false;
    initialize({}, "waits");
    EXPECT_EQ(error(initialize({}, "fourth")), ErrorCode::coordinator_load_in_progress);
}

TEST_F(TransactionsTest, TheMemoryOfAllIdsTogetherIsBounded) {
    config.memory_max_bytes = 3'000;
    auto p = begin({{"a", 0}});
    std::set<Partition> many;
    for (int i = 0; i < 100; ++i) many.insert({"b", i});
    EXPECT_EQ(error(add(p, many)), ErrorCode::policy_violation);
    config.memory_max_bytes = 100;
    EXPECT_EQ(error(initialize({}, "second")), ErrorCode::policy_violation);
    // Memory is released for completed transactions and failed writes, and recounted after a
    // failover.
    config.memory_max_bytes = 3'000;
    for (int i = 0; i < 20; ++i) {
        end(p, true);
        persist(ErrorCode::not_enough_replicas);
        const auto ended = end(p, true);
        persist();
        mark();
        persist();
        p = response(ended).producer;
        if (i == 10) fail_over();
        const auto added = add(p, {{"a", i}});
        persist();
        EXPECT_EQ(error(added), ErrorCode::none);
    }
}

TEST_F(TransactionsTest, UnusedIdsDoNotStopARunningProducer) {
    config.memory_max_bytes = 10'000;
    const auto first = initialize();
    persist();
    for (int i = 0; ids->stats(now()).used < 1; ++i) {
        initialize({}, "unused-" + std::to_string(i));
        persist();
    }
    EXPECT_EQ(error(initialize({}, "new")), ErrorCode::policy_violation);
    const auto restarted = initialize(response(first).producer);
    persist();
    const auto added = add(response(restarted).producer, {{"a", 0}});
    persist();
    EXPECT_EQ(error(added), ErrorCode::none);
}

TEST_F(TransactionsTest, DescribesAndListsWhatIsCommitted) {
    const auto p = begin({{"a", 0}, {"a", 2}, {"b", 1}});
    initialize({}, "idle");
    persist();
    const auto described = ids->describe("ord");
    EXPECT_EQ(described.transaction_state, "Ongoing");
    EXPECT_EQ(described.producer_id, p.id);
    EXPECT_EQ(described.transaction_timeout_ms, 60'000);
    ASSERT_THAT(described.topics, SizeIs(2));
    EXPECT_THAT(described.topics[0].partitions, ElementsAre(0, 2));
    EXPECT_EQ(ids->describe("none").error_code, ErrorCode::transactional_id_not_found);
    EXPECT_EQ(ids->describe("").error_code, ErrorCode::invalid_request);

    const auto listed = [&](const kafka::ListTransactionsRequest& request) {
        std::vector<std::string> found;
        for (const auto& one : ids->list(request, now())) found.push_back(one.transactional_id);
        return found;
    };
    EXPECT_THAT(listed({}), ElementsAre("idle", "ord"));
    EXPECT_THAT(listed({.state_filters = {"Ongoing"}}), ElementsAre("ord"));
    EXPECT_THAT(listed({.producer_id_filters = {p.id}}), ElementsAre("ord"));
    EXPECT_THAT(listed({.duration_filter = 1'000}), IsEmpty());
    time += 1'001;
    EXPECT_THAT(listed({.duration_filter = 1'000}), ElementsAre("ord"));
    EXPECT_THAT(unknown_states({.state_filters = {"Open", "Empty", "Dead"}}), ElementsAre("Open"));
}

TEST_F(TransactionsTest, StoppingFailsWaitingRequests) {
    const auto p = begin();
    const auto ended = end(p, true);
    give_producer_ids = false;
    const auto waits = initialize({}, "new");
    collect(ids->stop(now(), ErrorCode::not_coordinator));
    EXPECT_EQ(error(ended), ErrorCode::not_coordinator);
    EXPECT_EQ(error(waits), ErrorCode::not_coordinator);
}

}  // namespace
}  // namespace transactions
