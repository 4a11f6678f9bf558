#include "moldau/transaction.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "client/cluster/fake_cluster.h"

/// End-to-end tests of transactions against an in-process broker.
namespace client {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

class TransactionTest : public testing::Test {
  protected:
    void SetUp() override { fake.create("invoices"); }

    FakeCluster fake;
    const moldau::Cluster cluster{fake.addresses()};
    moldau::Producer producer{cluster, {.transactional_id = "billing"}};
};

int thrown_code(const std::function<void()>& call) {
    try {
        call();
    } catch (const moldau::Error& e) {
        return e.code();
    }
    return 0;
}

TEST_F(TransactionTest, OnlyCommittedRecordsAreVisible) {
    {
        const moldau::Transaction transaction(producer);
        producer.send("invoices", {.value = "aborted"});
    }
    {
        moldau::Transaction transaction(producer);
        producer.send("invoices", {.value = "a"});
        producer.flush();
        EXPECT_THAT(fake.values("invoices"), IsEmpty());
        producer.send("invoices", {.value = "b"});
        transaction.commit();
    }
    EXPECT_THAT(fake.values("invoices"), ElementsAre("a", "b"));
}

TEST_F(TransactionTest, AProducerSendsOnlyWithinItsOneTransaction) {
    constexpr int invalid = static_cast<int>(ErrorCode::invalid_txn_state);
    const auto send = [&] { producer.send("invoices", {.value = "a"}); };
    EXPECT_EQ(thrown_code(send), invalid);
    moldau::Transaction transaction(producer);
    EXPECT_EQ(thrown_code([&] { const moldau::Transaction second(producer); }), invalid);
    send();
    transaction.commit();
    EXPECT_EQ(thrown_code([&] { transaction.commit(); }), invalid);
    EXPECT_EQ(thrown_code(send), invalid);
    moldau::Producer other(cluster);
    EXPECT_EQ(thrown_code([&] { const moldau::Transaction third(other); }), invalid);
    EXPECT_THAT(fake.values("invoices"), ElementsAre("a"));
}

TEST_F(TransactionTest, AnOversizedTimeoutIsRejectedAndNotTruncated) {
    constexpr milliseconds cut_to_a_second{(int64_t{1} << 32) + 1000};
    const moldau::ProducerOptions options{.transactional_id = "other",
                                          .transaction_timeout = cut_to_a_second};
    EXPECT_EQ(thrown_code([&] { const moldau::Producer other(cluster, options); }),
              static_cast<int>(ErrorCode::invalid_transaction_timeout));
}

TEST_F(TransactionTest, ABatchThatIsSplitDoesNotFailIt) {
    fake.limit_batches(500);
    moldau::Producer lingering(
        cluster,
        {.linger = std::chrono::minutes(1), .batch_bytes = 2000, .transactional_id = "other"});
    moldau::Transaction transaction(lingering);
    std::vector<std::string> sent;
    for (int i = 0; i < 500; ++i)
        lingering.send("invoices", {.value = sent.emplace_back(std::to_string(i))});
    transaction.commit();
    EXPECT_EQ(fake.values("invoices"), sent);
}

TEST_F(TransactionTest, ARecordThatFailsFailsThemAll) {
    {
        moldau::Transaction transaction(producer);
        producer.send("invoices", {.value = "a"});
        producer.flush();
        fake.reject(ErrorCode::message_too_large);
        producer.send("invoices", {.value = "b"}, [](const moldau::Delivery&) {});
        producer.flush();
        EXPECT_EQ(thrown_code([&] { transaction.commit(); }),
                  static_cast<int>(ErrorCode::message_too_large));
    }
    EXPECT_THAT(fake.values("invoices"), IsEmpty());
    moldau::Transaction transaction(producer);
    producer.send("invoices", {.value = "c"});
    transaction.commit();
    EXPECT_THAT(fake.values("invoices"), ElementsAre("c"));
}

TEST_F(TransactionTest, AnAbortDiscardsUnsentRecords) {
    moldau::Producer slow(cluster, {.linger = std::chrono::minutes(1), .transactional_id = "slow"});
    {
        const moldau::Transaction aborted(slow);
        slow.send("invoices", {.value = "a"}, [](const moldau::Delivery&) {});
    }
    moldau::Transaction transaction(slow);
    slow.send("invoices", {.value = "b"});
    transaction.commit();
    EXPECT_THAT(fake.values("invoices"), ElementsAre("b"));
}

TEST_F(TransactionTest, ACommitWithALostResponseIsAppliedOnce) {
    for (const char* value : {"a", "b"}) {
        moldau::Transaction transaction(producer);
        producer.send("invoices", {.value = value});
        fake.drop_end_txn_response();
        transaction.commit();
    }
    EXPECT_THAT(fake.values("invoices"), ElementsAre("a", "b"));
}

TEST_F(TransactionTest, AnotherProducerWithTheIdFencesThisOne) {
    {
        moldau::Transaction transaction(producer);
        producer.send("invoices", {.value = "a"});
        producer.flush();
        moldau::Producer newer(cluster, {.transactional_id = "billing"});
        EXPECT_NE(thrown_code([&] { transaction.commit(); }), 0);
        moldau::Transaction of_newer(newer);
        newer.send("invoices", {.value = "b"});
        of_newer.commit();
    }
    EXPECT_EQ(thrown_code([&] { const moldau::Transaction again(producer); }),
              static_cast<int>(ErrorCode::producer_fenced));
    EXPECT_THAT(fake.values("invoices"), ElementsAre("b"));
}

/// Despite application failures, lost responses and rebalances.
TEST_F(TransactionTest, EachRecordThatIsReadIsProcessedOnce) {
    moldau::Producer orders(cluster);
    moldau::Consumer consumer(cluster, {.group = "billing"});
    fake.create("orders");
    consumer.subscribe({"orders"});
    std::vector<std::string> all;
    for (int round = 0; all.size() < 60;) {
        for (int i = 0; i < 3; ++i) {
            all.push_back(std::to_string(all.size()));
            orders.send("orders", {.value = all.back()});
        }
        orders.flush();
        while (fake.values("invoices").size() < all.size()) {
            try {
                moldau::Transaction transaction(producer, consumer);
                auto records = consumer.poll(milliseconds(20));
                if (records.empty()) continue;
                for (const auto& order : records) producer.send("invoices", {.value = order.value});
                if (++round % 3 == 0) throw std::runtime_error("the program fails");
                if (round % 4 == 0) fake.drop_end_txn_response();
                if (round % 5 == 0) fake.rebalance("billing");
                transaction.commit();
            } catch (const std::runtime_error&) {
                continue;
            }
        }
    }
    EXPECT_EQ(fake.values("invoices"), all);
    EXPECT_EQ(fake.committed("billing", "orders"), std::ssize(all));
}

TEST_F(TransactionTest, ItsConsumerCommitsNothingByItself) {
    moldau::Consumer consumer(cluster, {.group = "billing"});
    moldau::Consumer alone(cluster);
    consumer.assign("invoices");
    const moldau::Transaction transaction(producer, consumer);
    EXPECT_THROW(consumer.commit(), moldau::Error);
    moldau::Producer other(cluster, {.transactional_id = "other"});
    EXPECT_THROW(moldau::Transaction(other, consumer), moldau::Error);
    EXPECT_THROW(moldau::Transaction(other, alone), moldau::Error) << "it has no group";
}

}  // namespace
}  // namespace client
