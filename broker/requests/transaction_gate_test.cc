#include "broker/requests/transaction_gate.h"

#include <gmock/gmock.h>

#include <set>
#include <tuple>

#include "common/io/fake_shards.h"

namespace broker {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr base::TopicPartition kPartition{.topic = {1, 2}, .index = 3};
constexpr int64_t kProducer = 7;

/// One producer writes to one partition. An appended batch opens its transaction there.
class TransactionGateTest : public testing::Test, protected TransactionGate::Outside {
  protected:
    struct PendingCall {
        VerificationRequest request;
        base::Function<void(TransactionGate::CoordinatorResult)> done;
    };

    bool is_transaction_open(const base::TopicPartition&,
                             const transactions::Producer& producer) const override {
        return open_.contains(producer);
    }
    bool is_verification_enabled(const base::TopicPartition&) const override {
        return verification_enabled_;
    }
    void call_coordinator(io::Shard&, const VerificationRequest& request, milliseconds,
                          base::Function<void(TransactionGate::CoordinatorResult)> done) override {
        calls.push_back({request, std::move(done)});
    }

    /// The result is recorded as "name" or "name!code".
    void produce(const std::string& name, int16_t epoch = 0, int16_t client_version = 2,
                 bool knows_abortable = true) {
        gate.verify({.partition = kPartition,
                     .topic = "orders",
                     .transactional_id = "id",
                     .producer = {kProducer, epoch},
                     .client_version = client_version,
                     .knows_abortable = knows_abortable,
                     .timeout = milliseconds(1000)},
                    [this, name, epoch](ErrorCode error) {
                        const auto code = static_cast<int>(error);
                        done.push_back(code == 0 ? name : name + "!" + std::to_string(code));
                        if (code == 0) open_.insert({kProducer, epoch});
                    });
    }
    void respond(ErrorCode error, MarkerNumber earlier = {}) {
        ASSERT_FALSE(calls.empty());
        auto first = std::move(calls.front());
        calls.erase(calls.begin());
        first.done({error, earlier});
    }
    void end(int16_t marker_epoch, int16_t transaction_version) {
        gate.on_marker(kPartition, {{kProducer}, marker_epoch, 1, false}, transaction_version);
        open_.clear();
    }
    std::vector<std::string> take_results() { return std::exchange(done, {}); }

    io::FakeShards shards;
    TransactionGate gate{shards, *this};
    bool verification_enabled_ = true;
    std::set<transactions::Producer> open_;
    std::vector<PendingCall> calls;
    std::vector<std::string> done;
};

TEST_F(TransactionGateTest, LaterBatchesWaitInOrderBehindTheFirst) {
    produce("a");
    produce("b");
    produce("c");
    EXPECT_THAT(take_results(), IsEmpty());
    ASSERT_EQ(calls.size(), 1);
    EXPECT_EQ(calls[0].request.topic, "orders");
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("a", "b", "c"));
    produce("d");
    EXPECT_THAT(take_results(), ElementsAre("d")) << "the transaction is open by then";
    EXPECT_THAT(calls, IsEmpty());
}

TEST_F(TransactionGateTest, BatchesBehindARejectedOneAreRejected) {
    produce("a");
    produce("b");
    respond(ErrorCode::invalid_producer_id_mapping);
    EXPECT_THAT(take_results(), ElementsAre("a!49", "b!49"));
    produce("a");
    EXPECT_EQ(calls.size(), 1) << "asked anew";
}

// KAFKA-14904, 18654: for example, while it is still completing the previous transaction.
TEST_F(TransactionGateTest, RetriesABusyOrMovingCoordinator) {
    produce("a");
    const ErrorCode retriable[] = {
        ErrorCode::concurrent_transactions,   ErrorCode::network_exception,
        ErrorCode::coordinator_not_available, ErrorCode::coordinator_load_in_progress,
        ErrorCode::not_coordinator,           ErrorCode::unknown_topic_or_partition};
    for (const auto error : retriable) {
        respond(error);
        EXPECT_THAT(calls, IsEmpty());
        shards.pass(milliseconds(100));
        ASSERT_EQ(calls.size(), 1);
    }
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("a"));
}

TEST_F(TransactionGateTest, ReturnsARetriableErrorWhenTheRequestTimesOut) {
    produce("a");
    while (done.empty()) {
        respond(ErrorCode::not_coordinator);
        shards.pass(milliseconds(100));
    }
    EXPECT_THAT(take_results(), ElementsAre("a!19"));
    EXPECT_GT(shards.at(0).now(), 800);
    EXPECT_LE(shards.at(0).now(), 1100);
}

TEST_F(TransactionGateTest, TheHigherEpochWins) {
    produce("old", 3);
    produce("new", 4);
    EXPECT_THAT(take_results(), ElementsAre("old!47"));
    produce("older", 2);
    EXPECT_THAT(take_results(), ElementsAre("older!47"));
    ASSERT_EQ(calls.size(), 2);
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), IsEmpty()) << "that was for the old one";
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("new"));
}

// KAFKA-15784
TEST_F(TransactionGateTest, AMarkerCancelsAPendingVerification) {
    produce("old client", 5, 0);
    end(5, 0);
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("old client!48"));

    produce("new client", 5);
    end(6, 2);
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("new client!48"));
}

TEST_F(TransactionGateTest, ADuplicateMarkerDoesNotAffectTheNextTransaction) {
    produce("next", 6);
    end(6, 2);  // of the transaction with epoch 5
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("next"));
}

TEST_F(TransactionGateTest, ClientsGetOnlyErrorsThatTheyKnow) {
    EXPECT_EQ(error_for_client(ErrorCode::producer_fenced, true),
              ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(error_for_client(ErrorCode::transaction_abortable, true),
              ErrorCode::transaction_abortable);
    EXPECT_EQ(error_for_client(ErrorCode::transaction_abortable, false),
              ErrorCode::invalid_txn_state);
    EXPECT_EQ(error_for_client(ErrorCode::policy_violation, true), ErrorCode::policy_violation);
    produce("11", 0, 0, true);
    produce("10", 0, 0, false);
    respond(ErrorCode::transaction_abortable);
    EXPECT_THAT(take_results(), ElementsAre("11!120", "10!48"));
}

TEST_F(TransactionGateTest, LateMarkersAreThoseSentBeforeThePartitionWasVerified) {
    const auto is_late = [&](MarkerNumber number) {
        return gate.is_late(kPartition, {kProducer}, number);
    };
    EXPECT_FALSE(is_late({2, 1})) << "nothing is known";
    produce("a", 0, 0);
    respond(ErrorCode::none, {2, 40});
    EXPECT_TRUE(is_late({2, 40}));
    EXPECT_TRUE(is_late({1, 90})) << "of an earlier coordinator, who counted for itself";
    EXPECT_FALSE(is_late({2, 41}));
    EXPECT_FALSE(is_late({3, 1}));
    EXPECT_FALSE(gate.is_late({kPartition.topic, 4}, {kProducer}, {2, 40}));
    EXPECT_FALSE(gate.is_late(kPartition, {8}, {2, 40}));
    gate.on_marker(kPartition, {{kProducer}, 0, 2, false}, 0);
    EXPECT_TRUE(is_late({2, 40}))
        << "the marker may fail, and the transaction stay open for a while";
}

TEST_F(TransactionGateTest, PruningKeepsTheFencesOfOpenTransactions) {
    produce("a", 0, 0);
    respond(ErrorCode::none, {2, 40});
    for (int64_t other = 100; other < 5000; ++other) {
        gate.verify({.partition = kPartition,
                     .topic = "orders",
                     .transactional_id = "other",
                     .producer = {other, 0},
                     .timeout = milliseconds(1000)},
                    [](ErrorCode) {});
        respond(ErrorCode::none, {2, 50});
    }
    EXPECT_TRUE(gate.is_late(kPartition, {kProducer}, {2, 40}));
    EXPECT_FALSE(gate.is_late(kPartition, {100}, {2, 40})) << "it never wrote, and was forgotten";
}

TEST_F(TransactionGateTest, WithoutVerificationOnlyAdditionsReachTheCoordinator) {
    verification_enabled_ = false;
    produce("a", 0, 0);
    EXPECT_THAT(take_results(), ElementsAre("a"));
    EXPECT_THAT(calls, IsEmpty());
    produce("b", 1, 2);
    EXPECT_EQ(calls.size(), 1);
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("b"));
    verification_enabled_ = true;
    produce("c", 2, 0);
    EXPECT_EQ(calls.size(), 1) << "it holds from the next transaction on";
}

TEST_F(TransactionGateTest, BoundsPendingVerifications) {
    for (size_t i = 0; i <= TransactionGate::max_pending; ++i)
        gate.verify(
            {.partition = {kPartition.topic, static_cast<int32_t>(i)},
             .topic = "orders",
             .transactional_id = "id",
             .producer = {kProducer, 0},
             .client_version = 2},
            [this](ErrorCode error) { done.push_back(std::to_string(static_cast<int>(error))); });
    EXPECT_EQ(calls.size(), TransactionGate::max_pending);
    EXPECT_THAT(take_results(), ElementsAre("19"));
}

TEST_F(TransactionGateTest, StoppingRejectsAllBatchesAsNotLeader) {
    produce("a");
    gate.stop();
    shards.run_posted();
    produce("b");
    EXPECT_THAT(take_results(), ElementsAre("a!6", "b!6"));
    respond(ErrorCode::none);
    EXPECT_THAT(take_results(), IsEmpty());
}

}  // namespace
}  // namespace broker
