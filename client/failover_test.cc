#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/cluster/fake_cluster.h"
#include "moldau/client.h"

/// Broker 0 is the bootstrap broker and leads the topic; then it is isolated and never returns.
namespace client {
namespace {

using Isolation = FakeCluster::Isolation;
using testing::ElementsAre;

class FailoverTest : public testing::TestWithParam<Isolation> {
  protected:
    void SetUp() override { fake.create("orders"); }
    void isolate() { fake.isolate(0, GetParam()); }

    /// Produces through another client, which does not know broker 0.
    void append(const char* value) {
        moldau::Producer(moldau::Cluster(fake.address(1)))
            .deliver("orders", {.value = value})
            .get();
    }
    void poll(moldau::Consumer& consumer) {
        for (const auto& record : consumer.poll(std::chrono::milliseconds(50)))
            values.emplace_back(*record.value);
    }
    void poll_until(moldau::Consumer& consumer, size_t count) {
        while (values.size() < count) poll(consumer);
    }
    void member_moves(const moldau::Cluster& through) {
        moldau::Consumer consumer(through, {.group = "readers"});
        consumer.subscribe({"orders"});
        append("a");
        poll_until(consumer, 1);
        isolate();
        append("b");
        while (fake.joins() < 2) poll(consumer);
        append("c");
        poll_until(consumer, 3);
        // Commits fail until it has learned its new generation.
        while (!consumer.commit()) poll(consumer);
        EXPECT_THAT(values, ElementsAre("a", "b", "c"));
        EXPECT_EQ(fake.committed("readers", "orders"), 3);
    }

    FakeCluster fake{3};
    const moldau::Cluster cluster{fake.address(0)};
    std::vector<std::string> values;  // consumed so far
};

TEST_P(FailoverTest, AProducerMovesToTheNewLeader) {
    // Shorter than the timeout of a silent connection.
    moldau::Producer producer(cluster,
                              {.batch_bytes = 1, .delivery_timeout = std::chrono::seconds(14)});
    producer.deliver("orders", {.value = "a"}).get();
    isolate();
    for (const char* value : {"b", "c", "d"}) producer.send("orders", {.value = value});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "b", "c", "d"));
}

TEST_P(FailoverTest, AConsumerMovesToTheNewLeader) {
    moldau::Consumer consumer(cluster);
    consumer.assign("orders");
    append("a");
    poll_until(consumer, 1);
    isolate();
    append("b");
    poll_until(consumer, 2);
    EXPECT_THAT(values, ElementsAre("a", "b"));
}

TEST_P(FailoverTest, ACommitDoesNotWaitForItsTimeout) {
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.assign("orders", 0, 5);
    isolate();
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 5);
    EXPECT_EQ(fake.timed_out(), 0);
}

TEST_P(FailoverTest, ATransactionIsCommittedThroughAnotherBroker) {
    moldau::Producer producer(cluster, {.transactional_id = "billing"});
    moldau::Transaction transaction(producer);
    producer.deliver("orders", {.value = "a"}).get();
    isolate();
    transaction.commit();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a"));
    EXPECT_EQ(fake.timed_out(), 0);
}

TEST_P(FailoverTest, AMemberJoinsThroughAnotherBrokerAndKeepsItsPosition) { member_moves(cluster); }

INSTANTIATE_TEST_SUITE_P(, FailoverTest, testing::Values(Isolation::cut_off, Isolation::frozen),
                         [](const auto& test) {
                             return test.param == Isolation::frozen ? "Frozen" : "CutOff";
                         });

/// A frozen broker needs no such test: its connection fails gRPC's keep-alive.
class CutOffTest : public FailoverTest {};

TEST_P(CutOffTest, AMemberLeavesABootstrapAddressThatIsAnotherNameOfTheBroker) {
    const auto address = fake.address(0);
    member_moves(moldau::Cluster("localhost" + address.substr(address.find(':'))));
}
INSTANTIATE_TEST_SUITE_P(, CutOffTest, testing::Values(Isolation::cut_off));

}  // namespace
}  // namespace client
