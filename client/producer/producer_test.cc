#include "moldau/producer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <functional>
#include <stdexcept>
#include <thread>

#include "client/cluster/clock.h"
#include "client/cluster/fake_cluster.h"
#include "client/producer/outbox.h"

/// End-to-end tests of the producer against in-process brokers.
namespace client {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using Values = std::vector<std::string>;

class ProducerTest : public testing::Test {
  protected:
    FakeCluster fake{2};
    const moldau::Cluster cluster{fake.addresses()};
};

/// The message of the exception that `call` throws; empty if it throws none.
std::string thrown_message(const std::function<void()>& call) {
    try {
        call();
    } catch (const std::exception& e) {
        return e.what();
    }
    return {};
}

TEST_F(ProducerTest, RecordsAreWrittenOnceAndInOrderDespiteLostResponses) {
    fake.create("orders");
    moldau::Producer producer(cluster, {.batch_bytes = 200});
    Values sent;
    for (int i = 0; i < 300; ++i) {
        if (i % 100 == 50) fake.drop_responses(1);
        sent.push_back(std::to_string(i));
        producer.send("orders", {.value = sent.back()});
    }
    producer.flush();
    EXPECT_EQ(fake.values("orders"), sent);
}

TEST_F(ProducerTest, BatchesAboveTheTopicsLimitAreSplit) {
    fake.limit_batches(2000);
    moldau::Producer producer(cluster, {.linger = std::chrono::minutes(1)});
    Values sent;
    std::vector<int64_t> offsets;
    const auto send_and_flush = [&] {
        for (int i = 0; i < 1000; ++i) {
            sent.push_back(std::to_string(sent.size()) + std::string(20, '.'));
            producer.send("orders", {.value = sent.back()}, [&](const moldau::Delivery& delivery) {
                offsets.push_back(delivery.offset);
            });
        }
        producer.flush();
    };
    fake.drop_responses(3);
    send_and_flush();
    const int rejected = fake.too_large();
    send_and_flush();
    EXPECT_EQ(fake.too_large(), rejected) << "later batches are small enough";
    EXPECT_EQ(fake.values("orders"), sent);
    for (int64_t i = 0; i < std::ssize(sent); ++i) ASSERT_EQ(offsets.at(static_cast<size_t>(i)), i);
}

TEST_F(ProducerTest, ARecordAboveTheTopicsLimitFailsAlone) {
    fake.limit_batches(2000);
    moldau::Producer producer(cluster, {.linger = std::chrono::minutes(1)});
    for (const auto& value : Values{"a", std::string(3000, 'x'), "b"})
        producer.send("orders", {.value = value});
    EXPECT_THAT(thrown_message([&] { producer.flush(); }),
                AllOf(HasSubstr("1 records have not"), HasSubstr("max.message.bytes")));
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "b"));
}

/// Sends rounds of one record to each of many partitions, and checks that each partition gets its
/// records once and in order.
void send_to_many(FakeCluster& fake, const moldau::Cluster& cluster) {
    constexpr int partitions = 1200;
    fake.create("wide", partitions);
    // The records linger until flush(), so that all are sent in one tick.
    moldau::Producer producer(cluster, {.linger = std::chrono::minutes(1)});
    const Values sent{"first", "second", "with a lost answer", "last"};
    for (const auto& value : sent) {
        if (value == sent[2]) fake.drop_responses(1);
        for (int partition = 0; partition < partitions; ++partition)
            producer.send("wide", {.value = value, .partition = partition});
        producer.flush();
    }
    for (int partition = 0; partition < partitions; ++partition)
        ASSERT_EQ(fake.values("wide", partition), sent) << partition;
}

TEST_F(ProducerTest, SmallBatchesOfManyPartitionsAreBundled) {
    send_to_many(fake, cluster);
    EXPECT_GT(fake.largest_bundle(), 1);
    EXPECT_LE(fake.largest_bundle(), 256);
}

TEST_F(ProducerTest, SmallBatchesAccumulateWhileABrokerIsBehind) {
    constexpr int partitions = 200;
    fake.create("wide", partitions);
    moldau::Producer producer(cluster);
    producer.send("wide", {.value = "the answer allows bundles"});
    producer.flush();
    fake.hold(FakeCluster::Held::all);
    for (int partition = 0; partition < partitions; ++partition) {
        producer.send("wide", {.value = "a", .partition = partition});
        std::this_thread::sleep_for(milliseconds(1));  // time enough to be sent alone
    }
    fake.hold(FakeCluster::Held::none);
    producer.flush();
    EXPECT_GE(fake.largest_bundle(), partitions / 10);
}

TEST_F(ProducerTest, AnOlderBrokerIsSentNoBundles) {
    fake.downgrade();
    send_to_many(fake, cluster);
    EXPECT_EQ(fake.largest_bundle(), 0);
}

TEST_F(ProducerTest, ARecreatedTopicGetsAllLaterRecords) {
    fake.create("orders");
    moldau::Producer producer(cluster, {.batch_bytes = 200});
    producer.send("orders", {.value = "for the first"});
    producer.flush();
    fake.remove("orders");
    fake.create("orders");
    Values sent;
    for (int i = 0; i < 100; ++i) {
        sent.push_back(std::to_string(i));
        producer.send("orders", {.value = sent.back()});
    }
    producer.flush();
    EXPECT_EQ(fake.values("orders"), sent);
}

TEST_F(ProducerTest, ANewPartitionIsDiscoveredOnFirstUse) {
    fake.create("orders");
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"});
    fake.grow("orders", 3);
    producer.send("orders", {.value = "b", .partition = 2});
    producer.flush();
    EXPECT_THAT(fake.values("orders", 2), ElementsAre("b"));
    EXPECT_THAT(thrown_message([&] { producer.send("orders", {.value = "c", .partition = 3}); }),
                HasSubstr("no partition 3 of 3. To do: choose another"));
}

TEST_F(ProducerTest, OnlyMinusOneLeavesPartitionAndTimeToTheProducer) {
    moldau::Producer producer(cluster);
    EXPECT_THAT(thrown_message([&] { producer.send("orders", {.value = "a", .partition = -2}); }),
                HasSubstr("partition is -2"));
    EXPECT_THAT(
        thrown_message([&] { producer.send("orders", {.value = "a", .timestamp_ms = -2}); }),
        HasSubstr("before 1970"));
}

// As in programs compiled with -Wextra.
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wmissing-field-initializers"
TEST_F(ProducerTest, MessagesNameOnlyTheFieldsThatTheyNeed) {
    const moldau::Header header{.key = "type"};
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"});
    producer.send("orders", {.value = "b", .headers = {&header, 1}});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "b"));
}
#pragma GCC diagnostic pop

TEST_F(ProducerTest, FlushRethrowsTheExceptionOfAReport) {
    moldau::Producer producer(cluster);
    int reports = 0;
    const auto report = [&](const moldau::Delivery&) {
        if (++reports == 1) throw std::logic_error("by the first report");
    };
    for (int i = 0; i < 3; ++i) producer.send("orders", {.value = "a"}, report);
    EXPECT_EQ(thrown_message([&] { producer.flush(); }), "by the first report");
    EXPECT_EQ(reports, 3);
    EXPECT_EQ(thrown_message([&] { producer.flush(); }), "") << "it was told";
}

TEST_F(ProducerTest, AReportCanNotWaitForItself) {
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"}, [&](const moldau::Delivery&) { producer.flush(); });
    EXPECT_THAT(thrown_message([&] { producer.flush(); }), HasSubstr("wait itself"));
}

/// For example to a dead-letter topic.
TEST_F(ProducerTest, AReportMaySendToAnotherTopic) {
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"},
                  [&](const auto&) { producer.send("reports", {.value = "b"}); });
    producer.flush();
    producer.flush();
    EXPECT_THAT(fake.values("reports"), ElementsAre("b"));
}

TEST_F(ProducerTest, OnlyOneReportWaitsForUnavailableMetadata) {
    const moldau::Cluster nowhere("127.0.0.1:1");
    Outbox outbox(nowhere.links(), {.max_block = std::chrono::hours(1)});
    const auto send_to = [&](const char* topic) {
        return thrown_message([&] { outbox.put(topic, {.value = "a"}, nullptr, false); });
    };
    const auto fails_fast = HasSubstr("a report has just waited");
    EXPECT_THAT(send_to("reports"), AllOf(HasSubstr("topic reports"), Not(fails_fast)));
    EXPECT_THAT(send_to("reports"), fails_fast);
    EXPECT_THAT(send_to("others"), Not(fails_fast));
}

TEST_F(ProducerTest, LingerIsCappedAtHalfTheDeliveryTimeout) {
    Outbox outbox(cluster.links(),
                  {.linger = std::chrono::hours(1), .delivery_timeout = std::chrono::minutes(2)});
    outbox.put("orders", {.value = "a"}, nullptr, true);
    const auto now = monotonic_ms();
    base::InstantMs wake_at = now + 3'600'000;
    const auto busy = outbox.collect(now, wake_at);
    ASSERT_EQ(busy.size(), 1u);
    EXPECT_TRUE(busy[0]->queue.empty());
    EXPECT_LE(wake_at, now + 60'000);
    outbox.collect(now + 60'000, wake_at);
    EXPECT_FALSE(busy[0]->queue.empty());
}

TEST_F(ProducerTest, TheDeliveryTimeoutAppliesToRecordsInFlight) {
    fake.create("orders");
    fake.hold(FakeCluster::Held::all);
    moldau::Producer producer(cluster, {.delivery_timeout = milliseconds(50)});
    int reports = 0;
    producer.send("orders", {.value = "a"}, [&](const moldau::Delivery& delivery) {
        ++reports;
        EXPECT_THAT(delivery.error->what(), HasSubstr("delivery_timeout"));
    });
    producer.flush(std::chrono::seconds(20));
    EXPECT_EQ(reports, 1);
    fake.hold(FakeCluster::Held::none);
    auto later = producer.deliver("orders", {.value = "b"});
    // The broker's response to the first record may take longer than this one's timeout.
    while (!thrown_message([&] { later.get(); }).empty())
        later = producer.deliver("orders", {.value = "b"});
    EXPECT_EQ(fake.values("orders").back(), "b");
    EXPECT_EQ(reports, 1);
}

TEST_F(ProducerTest, AFullBufferMakesSendWaitAndThenThrow) {
    fake.create("orders");
    fake.hold(FakeCluster::Held::all);
    // max_block also limits the first record's wait for metadata.
    moldau::Producer producer(cluster, {.buffer_bytes = 1, .max_block = milliseconds(4000)});
    producer.send("orders", {.value = "a"});
    EXPECT_THAT(thrown_message([&] { producer.send("orders", {.value = "b"}); }),
                HasSubstr("buffer is full"));
    fake.hold(FakeCluster::Held::none);
}

TEST_F(ProducerTest, AReportMayHaveTheLastReference) {
    fake.create("orders");
    fake.hold(FakeCluster::Held::all);  // until send() has returned
    auto producer = std::make_shared<moldau::Producer>(cluster);
    auto& sender = *producer;
    sender.send("orders", {.value = "a"}, [kept = std::move(producer)](const moldau::Delivery&) {});
    fake.hold(FakeCluster::Held::none);
    // The producer holds the other reference to the connections until it is destroyed.
    while (cluster.links().use_count() > 1) std::this_thread::yield();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a"));
}

TEST_F(ProducerTest, APartitionerMayThrowAndUseTheProducer) {
    moldau::Producer* self = nullptr;
    const auto partitioner = [&](const moldau::Message& message, int32_t) {
        if (message.value == "bad") throw std::logic_error("by the partitioner");
        if (message.value == "twice") self->send("orders", {.value = "once"});
        return 0;
    };
    moldau::Producer producer(cluster, {.partitioner = partitioner});
    self = &producer;
    EXPECT_EQ(thrown_message([&] { producer.send("orders", {.value = "bad"}); }),
              "by the partitioner");
    producer.send("orders", {.value = "twice"});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("once", "twice"));
}

TEST_F(ProducerTest, APartitionWithoutALeaderHoldsUpNoOther) {
    fake.create("orders", 2);
    fake.set_leader("orders", 0, -1);
    fake.hold(FakeCluster::Held::without_leader);
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a", .partition = 0});
    EXPECT_EQ(producer.deliver("orders", {.value = "b", .partition = 1}).get().offset, 0);
    for (const char* value : {"c", "d"}) {
        producer.send("orders", {.value = value});
        EXPECT_EQ(fake.values("orders", 0).size(), 0u) << "without a key it goes to the other";
    }
    fake.set_leader("orders", 0, 1);
    fake.hold(FakeCluster::Held::none);
    producer.flush();
    EXPECT_THAT(fake.values("orders", 0), ElementsAre("a"));
    EXPECT_THAT(fake.values("orders", 1), ElementsAre("b", "c", "d"));
}

TEST_F(ProducerTest, ManyThreadsMaySendWhileBrokersFail) {
    constexpr int threads = 4, each = 500;
    fake.create("orders", threads);
    moldau::Producer producer(cluster, {.batch_bytes = 500});
    std::atomic<int> delivered{0};
    std::vector<std::thread> running;
    for (int32_t t = 0; t < threads; ++t)
        running.emplace_back([&, t] {
            for (int i = 0; i < each; ++i) {
                if (i % 100 == 0) fake.drop_responses(1);
                producer.send("orders", {.value = std::to_string(i), .partition = t},
                              [&](const moldau::Delivery& d) { delivered += d.error == nullptr; });
            }
            producer.flush();
        });
    for (auto& thread : running) thread.join();
    EXPECT_EQ(delivered, threads * each);
    Values all;
    for (int i = 0; i < each; ++i) all.push_back(std::to_string(i));
    for (int t = 0; t < threads; ++t) EXPECT_EQ(fake.values("orders", t), all);
}

TEST_F(ProducerTest, AForkedChildCanNotUseTheProducer) {
    auto producer = std::make_unique<moldau::Producer>(cluster);
    producer->send("orders", {.value = "a"});
    producer->flush();
    const pid_t child = fork();
    if (child == 0) {
        const auto cause = thrown_message([&] { producer->send("orders", {.value = "b"}); });
        producer.reset();  // must not wait for threads that the child lacks
        _exit(cause.find("fork()") == std::string::npos ? 1 : 0);
    }
    int status = -1;
    ASSERT_EQ(waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
    producer->send("orders", {.value = "c"});
    producer->flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "c"));
}

}  // namespace
}  // namespace client
