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

/// Whole producers, against brokers in this process.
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

/// What it throws; empty: nothing.
std::string error_of_call(const std::function<void()>& call) {
    try {
        call();
    } catch (const std::exception& e) {
        return e.what();
    }
    return {};
}

TEST_F(ProducerTest, RecordsArriveOnceAndInTheirOrderThoughAnswersAreLost) {
    fake.create("orders");
    moldau::Producer producer(cluster, {.batch_bytes = 200});
    Values sent;
    for (int i = 0; i < 300; ++i) {
        if (i % 100 == 50) fake.lose_answers(1);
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
    fake.lose_answers(3);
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
    EXPECT_THAT(error_of_call([&] { producer.flush(); }),
                AllOf(HasSubstr("1 records have not"), HasSubstr("max.message.bytes")));
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "b"));
}

/// Rounds of a record for each of many partitions; each must get all of its own, once and in order.
void send_to_many(FakeCluster& fake, const moldau::Cluster& cluster) {
    constexpr int partitions = 1200;
    fake.create("wide", partitions);
    // They linger until flush(), so that all leave in one round.
    moldau::Producer producer(cluster, {.linger = std::chrono::minutes(1)});
    const Values sent{"first", "second", "with a lost answer", "last"};
    for (const auto& value : sent) {
        if (value == sent[2]) fake.lose_answers(1);
        for (int partition = 0; partition < partitions; ++partition)
            producer.send("wide", {.value = value, .partition = partition});
        producer.flush();
    }
    for (int partition = 0; partition < partitions; ++partition)
        ASSERT_EQ(fake.values("wide", partition), sent) << partition;
}

TEST_F(ProducerTest, SmallBatchesOfManyPartitionsLeaveInBundles) {
    send_to_many(fake, cluster);
    EXPECT_GT(fake.largest_bundle(), 1);
    EXPECT_LE(fake.largest_bundle(), 256);
}

TEST_F(ProducerTest, SmallBatchesGatherWhileABrokerIsBehind) {
    constexpr int partitions = 200;
    fake.create("wide", partitions);
    moldau::Producer producer(cluster);
    producer.send("wide", {.value = "the answer allows bundles"});
    producer.flush();
    fake.hold(FakeCluster::Held::all);
    for (int partition = 0; partition < partitions; ++partition) {
        producer.send("wide", {.value = "a", .partition = partition});
        std::this_thread::sleep_for(milliseconds(1));  // in which it could leave alone
    }
    fake.hold(FakeCluster::Held::none);
    producer.flush();
    EXPECT_GE(fake.largest_bundle(), partitions / 10);
}

TEST_F(ProducerTest, AnOlderBrokerIsSentNoBundles) {
    fake.age();
    send_to_many(fake, cluster);
    EXPECT_EQ(fake.largest_bundle(), 0);
}

TEST_F(ProducerTest, ATopicThatIsMadeAgainGetsAllThatIsSentToIt) {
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

TEST_F(ProducerTest, APartitionThatWasAddedIsKnownOnceItIsAskedFor) {
    fake.create("orders");
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"});
    fake.grow("orders", 3);
    producer.send("orders", {.value = "b", .partition = 2});
    producer.flush();
    EXPECT_THAT(fake.values("orders", 2), ElementsAre("b"));
    EXPECT_THAT(error_of_call([&] { producer.send("orders", {.value = "c", .partition = 3}); }),
                HasSubstr("no partition 3 of 3. To do: choose another"));
}

TEST_F(ProducerTest, OnlyMinusOneLeavesPartitionAndTimeToTheProducer) {
    moldau::Producer producer(cluster);
    EXPECT_THAT(error_of_call([&] { producer.send("orders", {.value = "a", .partition = -2}); }),
                HasSubstr("partition is -2"));
    EXPECT_THAT(error_of_call([&] { producer.send("orders", {.value = "a", .timestamp_ms = -2}); }),
                HasSubstr("before 1970"));
}

// As for programs that are compiled with -Wextra.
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

TEST_F(ProducerTest, WhatAReportThrowsFlushDoes) {
    moldau::Producer producer(cluster);
    int reports = 0;
    const auto report = [&](const moldau::Delivery&) {
        if (++reports == 1) throw std::logic_error("by the first report");
    };
    for (int i = 0; i < 3; ++i) producer.send("orders", {.value = "a"}, report);
    EXPECT_EQ(error_of_call([&] { producer.flush(); }), "by the first report");
    EXPECT_EQ(reports, 3);
    EXPECT_EQ(error_of_call([&] { producer.flush(); }), "") << "it was told";
}

TEST_F(ProducerTest, AReportCanNotWaitForItself) {
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"}, [&](const moldau::Delivery&) { producer.flush(); });
    EXPECT_THAT(error_of_call([&] { producer.flush(); }), HasSubstr("wait itself"));
}

/// As one does that has a topic for what could not be sent.
TEST_F(ProducerTest, AReportMaySendToAnotherTopic) {
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a"},
                  [&](const auto&) { producer.send("reports", {.value = "b"}); });
    producer.flush();
    producer.flush();
    EXPECT_THAT(fake.values("reports"), ElementsAre("b"));
}

TEST_F(ProducerTest, OneReportWaitsForATopicThatNobodyTellsOf) {
    const moldau::Cluster nowhere("127.0.0.1:1");
    Outbox outbox(nowhere.links(), {.max_block = std::chrono::hours(1)});
    const auto send_to = [&](const char* topic) {
        return error_of_call([&] { outbox.put(topic, {.value = "a"}, nullptr, false); });
    };
    const auto is_refused_at_once = HasSubstr("a report has just waited");
    EXPECT_THAT(send_to("reports"), AllOf(HasSubstr("topic reports"), Not(is_refused_at_once)));
    EXPECT_THAT(send_to("reports"), is_refused_at_once);
    EXPECT_THAT(send_to("others"), Not(is_refused_at_once));
}

TEST_F(ProducerTest, WhatLingersLeavesInTimeToArrive) {
    Outbox outbox(cluster.links(),
                  {.linger = std::chrono::hours(1), .delivery_timeout = std::chrono::minutes(2)});
    outbox.put("orders", {.value = "a"}, nullptr, true);
    const auto now = monotonic_ms();
    base::InstantMs wake_at = now + 3'600'000;
    const auto busy = outbox.collect(now, wake_at);
    ASSERT_EQ(busy.size(), 1u);
    EXPECT_TRUE(busy[0]->lane.empty());
    EXPECT_LE(wake_at, now + 60'000);
    outbox.collect(now + 60'000, wake_at);
    EXPECT_FALSE(busy[0]->lane.empty());
}

TEST_F(ProducerTest, ARecordThatIsUnderWayFailsInTimeToo) {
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
    // The broker may take longer to answer for the first than this one has.
    while (error_of_call([&] { later.get(); }) != "")
        later = producer.deliver("orders", {.value = "b"});
    EXPECT_EQ(fake.values("orders").back(), "b");
    EXPECT_EQ(reports, 1);
}

TEST_F(ProducerTest, AFullBufferMakesSendWaitAndThenThrow) {
    fake.create("orders");
    fake.hold(FakeCluster::Held::all);
    // The first record waits as long for its topic to be known.
    moldau::Producer producer(cluster, {.buffer_bytes = 1, .max_block = milliseconds(4000)});
    producer.send("orders", {.value = "a"});
    EXPECT_THAT(error_of_call([&] { producer.send("orders", {.value = "b"}); }),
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
    // The producer has the other reference to the connections, until it is gone.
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
    EXPECT_EQ(error_of_call([&] { producer.send("orders", {.value = "bad"}); }),
              "by the partitioner");
    producer.send("orders", {.value = "twice"});
    producer.flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("once", "twice"));
}

TEST_F(ProducerTest, APartitionWithoutALeaderHoldsUpNoOther) {
    fake.create("orders", 2);
    fake.lead("orders", 0, -1);
    fake.hold(FakeCluster::Held::without_leader);
    moldau::Producer producer(cluster);
    producer.send("orders", {.value = "a", .partition = 0});
    EXPECT_EQ(producer.deliver("orders", {.value = "b", .partition = 1}).get().offset, 0);
    for (const char* value : {"c", "d"}) {
        producer.send("orders", {.value = value});
        EXPECT_EQ(fake.values("orders", 0).size(), 0u) << "without a key it goes to the other";
    }
    fake.lead("orders", 0, 1);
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
                if (i % 100 == 0) fake.lose_answers(1);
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

TEST_F(ProducerTest, AProcessMadeByForkIsToldThatItCanNotGoOn) {
    auto producer = std::make_unique<moldau::Producer>(cluster);
    producer->send("orders", {.value = "a"});
    producer->flush();
    const pid_t child = fork();
    if (child == 0) {
        const auto why = error_of_call([&] { producer->send("orders", {.value = "b"}); });
        producer.reset();  // would wait for threads that are not there
        _exit(why.find("fork()") == std::string::npos ? 1 : 0);
    }
    int how = -1;
    ASSERT_EQ(waitpid(child, &how, 0), child);
    EXPECT_EQ(how, 0);
    producer->send("orders", {.value = "c"});
    producer->flush();
    EXPECT_THAT(fake.values("orders"), ElementsAre("a", "c"));
}

}  // namespace
}  // namespace client
