#include "moldau/consumer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <memory>

#include "client/cluster/fake_cluster.h"
#include "client/consumer/released_abi.h"
#include "moldau/error.h"
#include "moldau/producer.h"

/// End-to-end tests of the consumer against an in-process broker.
namespace client {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::ThrowsMessage;
using Values = std::vector<std::string>;

class ConsumerTest : public testing::Test {
  protected:
    void send(const std::vector<const char*>& values) {
        moldau::Producer producer(cluster);
        for (const char* value : values) producer.send("orders", {.value = value});
        producer.flush();
    }
    /// The next `count` values.
    static Values read(moldau::Consumer& consumer, size_t count) {
        Values out;
        while (out.size() < count)
            for (const auto& record : consumer.poll()) out.emplace_back(*record.value);
        return out;
    }
    /// A member of the group "readers" that has read `count` records.
    std::unique_ptr<moldau::Consumer> member(size_t count) {
        auto out = std::make_unique<moldau::Consumer>(cluster,
                                                      moldau::ConsumerOptions{.group = "readers"});
        out->subscribe({"orders"});
        read(*out, count);
        return out;
    }
    /// A member that has read one record from each of two partitions.
    std::unique_ptr<moldau::Consumer> member_of_two_partitions() {
        fake.create("orders", 2);
        moldau::Producer producer(cluster);
        for (const int32_t partition : {0, 1})
            producer.send("orders", {.value = "a", .partition = partition});
        return member(2);
    }

    FakeCluster fake;
    const moldau::Cluster cluster{fake.addresses()};
};

TEST_F(ConsumerTest, ResumesAtItsPositionAfterADisconnect) {
    send({"a", "b"});
    moldau::Consumer consumer(cluster);
    consumer.assign("orders");
    EXPECT_THAT(read(consumer, 2), ElementsAre("a", "b"));
    fake.disconnect_consumers();
    send({"c"});
    EXPECT_THAT(read(consumer, 1), ElementsAre("c"));
    EXPECT_EQ(consumer.position("orders", 0), 3);
}

TEST_F(ConsumerTest, ReadsARecreatedTopicFromTheBeginning) {
    send({"a", "b", "c"});
    moldau::Consumer consumer(cluster);
    consumer.assign("orders");
    read(consumer, 3);
    fake.remove("orders");
    fake.create("orders");
    send({"d", "e", "f", "g"});
    EXPECT_THAT(read(consumer, 4), ElementsAre("d", "e", "f", "g"));
}

TEST_F(ConsumerTest, DropsPartitionsThatARecreatedTopicLacks) {
    fake.create("orders", 3);
    moldau::Consumer consumer(cluster), assigned_again(cluster);
    consumer.assign("orders");
    assigned_again.assign("orders");
    fake.remove("orders");
    fake.create("orders");
    send({"a"});
    assigned_again.assign("orders");
    for (auto* each : {&consumer, &assigned_again}) {
        EXPECT_THAT(read(*each, 1), ElementsAre("a"));
        EXPECT_THROW(each->position("orders", 1), moldau::Error) << "it is not assigned";
    }
}

TEST_F(ConsumerTest, KeepsAnUnknownPartitionAndEventuallyReportsIt) {
    fake.create("orders", 2);
    moldau::Consumer consumer(cluster);
    consumer.assign("orders");
    fake.set_known_partitions("orders", 1);
    consumer.assign("orders", 0, moldau::oldest);  // fetches the metadata again
    consumer.poll(milliseconds(0));
    ASSERT_EQ(consumer.position("orders", 1), moldau::oldest);
    const auto poll_on = [&] {
        while (true) consumer.poll();
    };
    EXPECT_THAT(poll_on, ThrowsMessage<moldau::Error>(HasSubstr("To do: choose another")));
}

TEST_F(ConsumerTest, CommitStoresThePositionOfASeek) {
    send({"a", "b", "c"});
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.assign("orders");
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), -1) << "nothing was read";
    read(consumer, 3);
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 3);
    consumer.seek("orders", 0, moldau::oldest);
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 0);
    EXPECT_THAT(read(consumer, 3), ElementsAre("a", "b", "c"));
}

TEST_F(ConsumerTest, CommitRetriesAPartitionThatABrokerDidNotKnow) {
    const auto consumer = member_of_two_partitions();
    fake.set_known_partitions("orders", 1);
    EXPECT_TRUE(consumer->commit());
    EXPECT_EQ(fake.committed("readers", "orders", 0), 1);
    EXPECT_EQ(fake.committed("readers", "orders", 1), -1);
    fake.grow("orders", 2);
    for (int i = 0; i < 1000 && fake.committed("readers", "orders", 1) < 0; ++i) {
        consumer->poll(milliseconds(10));
        EXPECT_TRUE(consumer->commit());
    }
    EXPECT_EQ(fake.committed("readers", "orders", 1), 1);
}

TEST_F(ConsumerTest, APositionInADeletedTopicIsNotCommittedToItsSuccessor) {
    send({"a"});
    const auto consumer = member(1);
    fake.remove("orders");
    EXPECT_TRUE(consumer->commit());
    send({"b"});
    EXPECT_TRUE(consumer->commit());
    EXPECT_EQ(fake.committed("readers", "orders"), -1);
    EXPECT_THAT(read(*consumer, 1), ElementsAre("b"));
}

TEST_F(ConsumerTest, CommitReportsARebalance) {
    send({"a", "b", "c"});
    const auto consumer = member(3);
    fake.rebalance("readers");
    EXPECT_FALSE(consumer->commit());
    EXPECT_THAT(read(*consumer, 3), ElementsAre("a", "b", "c")) << "which was not committed";
    EXPECT_TRUE(consumer->commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 3);
}

TEST_F(ConsumerTest, CommitReportsARebalanceThatPollHasHandled) {
    send({"a", "b", "c"});
    const auto consumer = member(3);
    fake.rebalance("readers");
    read(*consumer, 3);
    EXPECT_FALSE(consumer->commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 3) << "what was read after that is kept";
    EXPECT_TRUE(consumer->commit());
}

TEST_F(ConsumerTest, CommitStillReportsARebalanceAfterAFailedCommit) {
    send({"a", "b", "c"});
    const auto consumer = member(3);
    fake.rebalance("readers");
    read(*consumer, 3);
    fake.reject(kafka::ErrorCode::group_authorization_failed);
    EXPECT_THROW(consumer->commit(), moldau::Error);
    EXPECT_FALSE(consumer->commit());
    EXPECT_TRUE(consumer->commit());
}

TEST_F(ConsumerTest, CommitRenewsPositionsThatAGroupWithoutMembersWouldForget) {
    send({"a"});
    moldau::Consumer before(cluster, {.group = "readers"});
    before.assign("orders");
    read(before, 1);
    EXPECT_TRUE(before.commit());
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.assign("orders");
    fake.expire("readers");
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 1) << "though nothing has come";
}

TEST_F(ConsumerTest, ADelayedCommitDoesNotRewindTheGroup) {
    send({"a"});
    const auto consumer = member(1);
    fake.delay_commit();
    EXPECT_TRUE(consumer->commit()) << "by another attempt";
    send({"b"});
    EXPECT_THAT(read(*consumer, 1), ElementsAre("b"));
    EXPECT_TRUE(consumer->commit());
    fake.apply_delayed_commit();
    EXPECT_EQ(fake.committed("readers", "orders"), 2);
}

TEST_F(ConsumerTest, LeavesItsGroupEvenDuringARebalance) {
    send({"a"});
    const auto join = [this] {
        auto consumer = member(1);
        fake.rebalance("readers");
        return consumer;
    };
    join().reset();
    EXPECT_EQ(fake.leaves(), 1);
    const auto other = join();
    other->subscribe({});
    EXPECT_EQ(fake.leaves(), 2);
    fake.downgrade();
    join().reset();
    EXPECT_EQ(fake.leaves(), 2) << "nobody understands, which is no error";
}

TEST_F(ConsumerTest, ResumesAtTheCommittedOffsetOfARecreatedTopic) {
    send({"a"});
    moldau::Consumer consumer(cluster, {.group = "readers"}), other(cluster, {.group = "readers"});
    consumer.subscribe({"orders"});
    read(consumer, 1);
    consumer.subscribe({"orders"});  // has no partitions until it polls
    fake.remove("orders");
    send({"b", "c"});
    other.subscribe({"orders"});
    read(other, 2);
    EXPECT_TRUE(other.commit());
    send({"d"});
    EXPECT_THAT(read(consumer, 1), ElementsAre("d"));
}

TEST_F(ConsumerTest, AMemberDoesNotFailWhenItsTopicIsDeleted) {
    send({"a"});
    const auto consumer = member(1);
    fake.remove("orders");
    // One lookup sends at most nine requests.
    while (fake.unknown_lookups() < 10) consumer->poll(milliseconds(10));
    send({"b"});
    EXPECT_THAT(read(*consumer, 1), ElementsAre("b"));
}

TEST_F(ConsumerTest, AMemberDoesNotFailWhenARecreatedTopicIsSmaller) {
    const auto consumer = member_of_two_partitions();
    fake.remove("orders");
    fake.create("orders");
    EXPECT_TRUE(consumer->commit()) << "of the other partition";
    EXPECT_EQ(fake.committed("readers", "orders", 0), 1);
    // After this many failures, a consumer that used assign() would throw.
    while (fake.unknown_lookups() < 8) consumer->poll(milliseconds(10));
    send({"b"});
    EXPECT_THAT(read(*consumer, 1), ElementsAre("b"));
}

TEST_F(ConsumerTest, ManyPartitionsShareTheBuffer) {
    fake.create("orders", 16);
    send({"a"});
    moldau::Consumer consumer(cluster, {.buffer_bytes = 16 << 20});
    consumer.assign("orders");
    read(consumer, 1);
    EXPECT_EQ(fake.fetch_max_bytes(), (16 << 20) / 2 / 16);
}

TEST_F(ConsumerTest, MakesProgressWithAnyBufferSizes) {
    send({"a"});
    for (const size_t size : {size_t{0}, std::numeric_limits<size_t>::max()}) {
        moldau::Consumer consumer(cluster, {.fetch_bytes = size, .buffer_bytes = size});
        consumer.assign("orders");
        EXPECT_THAT(read(consumer, 1), ElementsAre("a"));
        EXPECT_GT(fake.fetch_max_bytes(), 0);
    }
}

TEST_F(ConsumerTest, InvalidCallsAreRejectedImmediately) {
    fake.create("orders");
    moldau::Consumer consumer(cluster, {.group = "readers"});
    EXPECT_THROW(consumer.poll(), moldau::Error) << "nothing is read";
    EXPECT_THAT([&] { consumer.assign("orders", 1, 0); },
                ThrowsMessage<moldau::Error>(HasSubstr("To do: choose another")));
    EXPECT_THAT([&] { consumer.seek("orders", 0, 0); },
                ThrowsMessage<moldau::Error>(HasSubstr("To do: call assign()")));
    EXPECT_THAT([&] { consumer.seek("orders", std::chrono::system_clock::now()); },
                ThrowsMessage<moldau::Error>(HasSubstr("To do: call assign()")));
    EXPECT_THAT([&] { consumer.assign("orders", 0, -3); },
                ThrowsMessage<moldau::Error>(HasSubstr("there is no offset -3")));
    consumer.assign("orders");
    EXPECT_THAT([&] { consumer.seek("orders", 0, -3); },
                ThrowsMessage<moldau::Error>(HasSubstr("there is no offset -3")));
    EXPECT_THROW(consumer.subscribe({"orders"}), moldau::Error);
    EXPECT_TRUE(consumer.poll(milliseconds(0)).empty());
}

TEST_F(ConsumerTest, ASeekAfterSubscribeTakesEffectOnceThePartitionIsAssigned) {
    send({"a", "b", "c"});
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.subscribe({"orders"});
    consumer.seek("orders", 0, 1);
    consumer.seek("orders", 0, 2);
    consumer.seek("orders", 7, 0);  // may belong to another member
    EXPECT_THAT(read(consumer, 1), ElementsAre("c"));
    EXPECT_THAT([&] { consumer.seek("orders", 7, 0); },
                ThrowsMessage<moldau::Error>(HasSubstr("To do: go on with poll()")));
    EXPECT_TRUE(consumer.commit());
    fake.rebalance("readers");
    while (fake.joins() < 2) consumer.poll(milliseconds(10));
    send({"d"});
    EXPECT_THAT(read(consumer, 1), ElementsAre("d")) << "the seek is not repeated";
}

TEST_F(ConsumerTest, ASeekToATimeAfterSubscribeTakesEffectToo) {
    moldau::Producer producer(cluster);
    producer.deliver("orders", {.value = "old", .timestamp_ms = 1000}).get();
    producer.deliver("orders", {.value = "new", .timestamp_ms = 3000}).get();
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.subscribe({"orders"});
    consumer.seek("orders", std::chrono::system_clock::time_point(milliseconds(2000)));
    EXPECT_THAT(read(consumer, 1), ElementsAre("new"));
}

TEST_F(ConsumerTest, KeepsItsOtherPartitionsWhenOneIsRevoked) {
    fake.assign({0, 1});
    const auto consumer = member_of_two_partitions();
    fake.rebalance("readers");
    fake.rebalance("readers");
    fake.assign({0});
    while (fake.joins() < 2) ASSERT_TRUE(consumer->poll(milliseconds(10)).empty());
    EXPECT_THAT(fake.owned(), ElementsAre(0));
    EXPECT_EQ(consumer->position("orders", 0), 1) << "although nothing was committed";
    EXPECT_FALSE(consumer->commit()) << "the next owner reads partition 1 again";
    EXPECT_EQ(fake.committed("readers", "orders", 0), 1);
    EXPECT_EQ(fake.committed("readers", "orders", 1), -1);
}

TEST_F(ConsumerTest, ASeekAfterSubscribeAppliesToTheWholeFirstGeneration) {
    fake.create("orders", 3);
    moldau::Producer producer(cluster);
    for (const int32_t partition : {0, 1, 2})
        for (const int64_t time : {1000, 3000})
            producer
                .deliver("orders", {.value = time == 1000 ? "old" : "new",
                                    .partition = partition,
                                    .timestamp_ms = time})
                .get();
    fake.assign({});
    moldau::Consumer consumer(cluster, {.group = "readers"});
    consumer.subscribe({"orders"});
    consumer.seek("orders", std::chrono::system_clock::time_point(milliseconds(2000)));
    while (fake.joins() < 1) consumer.poll(milliseconds(10));
    fake.assign({0});
    EXPECT_THAT(read(consumer, 1), ElementsAre("new"));
    fake.assign({0, 1});
    EXPECT_THAT(read(consumer, 1), ElementsAre("new"));
    fake.rebalance("readers");
    fake.assign({0, 1, 2});
    EXPECT_THAT(read(consumer, 2), ElementsAre("old", "new"));
}

TEST_F(ConsumerTest, WaitsForATopicThatIsCreatedLater) {
    moldau::Consumer whole(cluster, {.wait_for_topics = true}),
        one(cluster, {.wait_for_topics = true});
    moldau::Consumer member(cluster, {.group = "readers", .start = moldau::newest});
    whole.assign("orders");
    one.assign("orders", 0, moldau::newest);
    member.subscribe({"orders"});
    for (auto* each : {&whole, &one, &member}) EXPECT_TRUE(each->poll(milliseconds(10)).empty());
    send({"a"});
    for (auto* each : {&whole, &one, &member}) EXPECT_THAT(read(*each, 1), ElementsAre("a"));
}

TEST_F(ConsumerTest, ANewGroupMayStartAtTheEndThatSubscribeFound) {
    const moldau::ConsumerOptions options{.group = "readers", .start = moldau::newest};
    send({"a"});
    {
        moldau::Consumer consumer(cluster, options), alone(cluster, {.start = moldau::newest});
        consumer.subscribe({"orders"});
        alone.assign("orders");
        send({"b"});
        for (auto* each : {&consumer, &alone}) EXPECT_THAT(read(*each, 1), ElementsAre("b"));
        EXPECT_TRUE(consumer.commit());
    }
    send({"c"});
    moldau::Consumer next(cluster, options);
    next.subscribe({"orders"});
    EXPECT_THAT(read(next, 1), ElementsAre("c")) << "the group has an offset now";
    EXPECT_THROW(moldau::Consumer(cluster, {.start = 5}), moldau::Error);
}

TEST_F(ConsumerTest, ACommitStoresTheEndAtWhichItStarted) {
    send({"a"});
    moldau::Consumer consumer(cluster, {.group = "readers", .start = moldau::newest});
    consumer.assign("orders");
    EXPECT_TRUE(consumer.commit());
    EXPECT_EQ(fake.committed("readers", "orders"), 1);
}

TEST_F(ConsumerTest, ProgramsLinkedAgainstTheReleasedConstructorKeepTheirOptions) {
    send({"a"});
    alignas(moldau::Consumer) std::byte memory[sizeof(moldau::Consumer)];
    released::construct(memory, cluster, {.group = "readers", .fetch_bytes = 1234});
    auto* const consumer = std::launder(reinterpret_cast<moldau::Consumer*>(memory));
    consumer->subscribe({"orders"});
    EXPECT_THAT(read(*consumer, 1), ElementsAre("a"));
    EXPECT_EQ(fake.fetch_max_bytes(), 1234);
    std::destroy_at(consumer);
}

}  // namespace
}  // namespace client
