#include "replication/streams/feed.h"

#include <gtest/gtest.h>

#include <functional>

#include "common/io/cold_disk.h"
#include "common/io/fake_shards.h"
#include "common/kafka/records/markers.h"
#include "replication/streams/follower_stream.h"
#include "replication/streams/followers.h"
#include "replication/streams/test_broker.h"

// The messages that followers are sent and their timing, with a fake clock and no network.
namespace replication::streams {
namespace {

/// A follower that gets the next message when a test says so.
class FedFollower final : public FollowerStream {
  public:
    explicit FedFollower(int32_t id) : FollowerStream({.cluster_id = "test", .from = {id}}) {}

    void wake() override { woken_ = true; }
    void end(const base::Status& why) override { ADD_FAILURE() << why; }

    /// Empty if there is nothing to send. Valid until the next call.
    std::vector<Records> take() {
        if (!woken_) return {};
        bytes_.clear();
        for (const auto& piece : feed_->take()) bytes_ += base::as_text(piece.bytes());
        woken_ = feed_->more();
        const auto message = decode_leader(base::as_bytes(bytes_));
        EXPECT_TRUE(message.ok()) << message.status();
        if (!message.ok()) return {};
        for (const auto& records : message->records)
            held.insert(held.end(), records.batches.begin(), records.batches.end());
        return message->records;
    }

    uint64_t session = 0;
    base::Bytes held;  // all batches that it was sent

  private:
    bool woken_ = false;
    std::string bytes_;
};

/// Connects the leaders on a shard to their followers.
class LeadersExchange final : public Exchange {
  public:
    explicit LeadersExchange(Followers& followers) : followers_(followers) {}

    void opened(const base::TopicPartition& id) override { followers_.opened(id); }
    void closed(const base::TopicPartition& id) override { followers_.closed(id); }
    void send(const base::TopicPartition& id, base::BrokerId to,
              const replica::Message& message) override {
        if (const auto* reply = std::get_if<replica::AttachReply>(&message))
            followers_.send(id, to, *reply);
        else if (const auto* attach = std::get_if<replica::Attach>(&message)) last_attach = *attach;
    }
    void appended(const base::TopicPartition& id, const kafka::BatchBytes& batch) override {
        followers_.appended(id, batch);
    }
    void grown(const base::TopicPartition& id) override { followers_.grown(id); }
    void detach(const base::TopicPartition& id, base::BrokerId follower) override {
        followers_.detach(id, follower);
    }
    void unfollow(const base::TopicPartition&) override {}

    replica::Attach last_attach;  // the last one sent to another leader

  private:
    Followers& followers_;
};

/// Broker 1 leads a partition, of which brokers 2, 3 and 4 have replicas, and 2 is in sync.
class FeedTest : public ::testing::Test {
  protected:
    FeedTest() {
        EXPECT_TRUE(disk.make_directories("/data").ok());
        partitions.connect({{&exchange, &alone}});
        partitions.registered(kTestEpoch);
        shards.settle();
        open();
        followers.set_members({a.hello().from, b.hello().from, c.hello().from});
        for (auto* follower : {&a, &b, &c}) EXPECT_TRUE(followers.enter(*follower).ok());
    }
    ~FeedTest() override { partition().abandon(); }

    void open() {
        Partitions::Settings settings;
        settings.options.write_caching = true;
        partitions.open(id, settings, led_by(1, 1),
                        [](const base::Status& status) { EXPECT_TRUE(status.ok()) << status; });
        shards.settle();
    }
    static replica::Assignment led_by(int32_t leader, int epoch) {
        return TestBroker::led_by({leader}, epoch, {{1}, {2}, {3}, {4}}, {{1}, {2}});
    }
    Partition& partition() { return **partitions.find(id); }

    /// Attaches a follower that has the records of epoch 1 below `end`, and sends it the rest.
    void attach(FedFollower& follower, base::Offset end = 0) {
        FollowerMessage message;
        message.attaches.push_back({id,
                                    {.from = follower.hello().from,
                                     .broker_epoch = kTestEpoch,
                                     .epoch = partition().leader_epoch(),
                                     .session = ++follower.session,
                                     .end = end,
                                     .synced = end,
                                     .last_epoch = end > 0 ? 1 : -1}});
        followers.receive(follower, message);
        while (!follower.take().empty()) continue;
    }
    void acknowledge(FedFollower& follower, base::Offset held) {
        FollowerMessage message;
        message.acknowledgements.push_back({id,
                                            {.from = follower.hello().from,
                                             .broker_epoch = kTestEpoch,
                                             .epoch = partition().leader_epoch(),
                                             .session = follower.session,
                                             .held = held}});
        followers.receive(follower, message);
    }
    void append(size_t bytes = 100) {
        kafka::BatchBuilder builder;
        builder.add(1000, "k", std::string(bytes, 'x'));
        auto batch = std::move(builder).build();
        partition().append(batch, Acks::none, 1s,
                           [](const auto& outcome) { EXPECT_TRUE(outcome.ok()); });
    }
    /// Attaches two followers and sends each a record, so that they count as caught up.
    void attach_two() {
        attach(a);
        attach(b);
        append();
        for (auto* follower : {&a, &b}) EXPECT_EQ(follower->take().size(), 1u);
    }
    void pass(std::chrono::milliseconds time) {
        shards.pass(time);
        shards.run_posted();
    }
    storage::LogRead logged(base::Offset from) {
        const auto& log = partition().log();
        const auto read = log.read(from, log.end(), 1 << 20, true);
        CHECK(read.ok()) << read.status();
        return *read;
    }
    /// Whether the follower was sent the whole log from that offset.
    bool has_all(const FedFollower& follower, base::Offset from = 0) {
        const auto all = load(logged(from));
        return all.ok() && base::equal(follower.held, all->bytes());
    }
    uint64_t reads() const { return disk.count(io::MemoryDisk::Operation::read); }

    base::TopicPartition id = TestBroker::partition(0);  // the one that the helpers use
    const Options options{.cluster_id = "test", .self = {1}, .feed = {}};
    io::MemoryDisk disk;
    io::ColdDisk cold{disk};
    storage::MemoryStore store;
    io::FakeShards shards;
    Partitions partitions{shards, cold, store, {1}, {"/data"}};
    Quotas quotas;
    Followers followers{shards, shards.at(0), partitions, quotas, options};
    LeadersExchange exchange{followers};
    Alone alone;
    FedFollower a{2}, b{3}, c{4};
};

TEST_F(FeedTest, AHighWatermarkIsSentAloneOnlyWhenRecordsPause) {
    attach(a);
    const auto pause = options.feed.watermark_pause;
    for (base::Offset end = 1; end <= 20; ++end) {
        append();
        const auto sent = a.take();
        ASSERT_EQ(sent.size(), 1u);
        EXPECT_FALSE(sent[0].batches.empty());
        EXPECT_EQ(sent[0].offer.high_watermark, end - 1);
        acknowledge(a, end);
        ASSERT_EQ(partition().high_watermark(), end);
        pass(pause / 2);
        EXPECT_TRUE(a.take().empty()) << "the next records carry it";
    }
    pass(pause * 2 - pause / 2);
    const auto sent = a.take();
    ASSERT_EQ(sent.size(), 1u);
    EXPECT_TRUE(sent[0].batches.empty());
    EXPECT_EQ(sent[0].offer.high_watermark, 20);
    pass(pause * 5);
    EXPECT_TRUE(a.take().empty()) << "once";
}

/// The broker serves produces, and its log is a second's worth of the background rate.
class YieldingFeedTest : public FeedTest {
  protected:
    static constexpr size_t kBatchBytes = 250'000;

    YieldingFeedTest() {
        for (int i = 0; i < 32; ++i) append(kBatchBytes);
        partitions.background().set_min_bytes_per_s(2 << 20);  // repair gets four times as much
        partitions.background().record_produce(shards.at(0), 5ms);
        partitions.background().tick(shards.at(0));
    }
    /// Returns the time that it takes, while `every_10_ms` runs.
    std::chrono::milliseconds catch_up(
        FedFollower& follower, const std::function<void()>& every_10_ms = [] {}) {
        attach(follower);
        for (auto elapsed = 0ms; elapsed < 2s; elapsed += 10ms) {
            for (int turn = 0; turn < 50; ++turn) {
                shards.settle();
                follower.take();
            }
            if (follower.held.size() == partition().log().size_bytes()) return elapsed;
            every_10_ms();
            pass(10ms);
        }
        return std::chrono::milliseconds::max();
    }
};

TEST_F(YieldingFeedTest, CatchUpKeepsToTheBackgroundRate) {
    const auto elapsed = catch_up(b);
    EXPECT_GE(elapsed, 700ms);
    EXPECT_LE(elapsed, 1000ms);
}

TEST_F(YieldingFeedTest, CatchUpGainsOnAProducerAboveThatRate) {
    EXPECT_LE(catch_up(b, [&] { append(kBatchBytes / 2); }), 1200ms);
}

TEST_F(YieldingFeedTest, ManySmallCatchUpsKeepToThatRateToo) {
    constexpr int count = 16, batches_each = 4;
    const auto first = id;
    for (int i = 1; i <= count; ++i) {
        id = TestBroker::partition(i);
        open();
        for (int batch = 0; batch < batches_each; ++batch) append(kBatchBytes);
        attach(b);
    }
    for (int turn = 0; turn < 100; ++turn) {
        shards.settle();
        b.take();
    }
    EXPECT_LT(b.held.size(), count * batches_each * kBatchBytes / 4) << "no time has passed";
    for (int i = 1; i <= count; ++i) (*partitions.find(TestBroker::partition(i)))->abandon();
    id = first;
}

TEST_F(YieldingFeedTest, AFollowerInSyncDoesNotYield) {
    for (int i = 0; i < 4; ++i) append(kBatchBytes);  // beyond near_bytes
    EXPECT_EQ(catch_up(a), 0ms);
}

TEST_F(YieldingFeedTest, NoFollowerYieldsBelowMinInSyncReplicas) {
    auto assignment = led_by(1, 1);
    assignment.min_isr = 3;
    partitions.assign(id, assignment);
    EXPECT_EQ(catch_up(b), 0ms);
}

TEST_F(FeedTest, AHighWatermarkGoesWithTheRecordsOfAnotherPartition) {
    const auto first = std::exchange(id, TestBroker::partition(1));
    open();
    attach(a);
    append();
    ASSERT_EQ(a.take().size(), 1u);
    const auto second = std::exchange(id, first);
    attach(a);
    id = second;
    --a.session;
    acknowledge(a, 1);
    id = first;
    append();
    const auto sent = a.take();
    ASSERT_EQ(sent.size(), 2u);
    EXPECT_FALSE(sent[0].batches.empty());
    EXPECT_EQ(sent[1].id, second);
    EXPECT_EQ(sent[1].offer.high_watermark, 1);
    pass(options.feed.watermark_pause * 3);
    EXPECT_TRUE(a.take().empty());
    (*partitions.find(second))->abandon();
}

TEST_F(FeedTest, AFollowerIsMadeToAttachAgainAfterAFailedRead) {
    append();
    disk.fail(io::MemoryDisk::Operation::read);
    attach(b);
    shards.run_posted();
    EXPECT_FALSE(partition().replica().attached({3}));
    pass(options.feed.retry_pause);
    const auto sent = b.take();
    ASSERT_EQ(sent.size(), 1u);
    EXPECT_EQ(sent[0].offer.session, b.session);
    EXPECT_GT(sent[0].offer.from, 0) << "a gap";
    attach(b);
    EXPECT_TRUE(has_all(b));
}

TEST_F(FeedTest, EvictedRecordsAreReadOffTheShard) {
    for (int i = 0; i < 10; ++i) append(10'000);
    shards.settle();
    cold.evict();
    attach(c);
    shards.run_posted();
    ASSERT_EQ(shards.blocking(), 1u) << "for the headers";
    shards.run_one_blocking();
    shards.run_posted();
    EXPECT_EQ(cold.misses(), 0);
    shards.settle();
    EXPECT_EQ(c.take().size(), 1u);
    EXPECT_TRUE(has_all(c));
}

TEST_F(FeedTest, SmallBatchesAreNotReadBack) {
    attach_two();
    const auto before = reads();
    for (int i = 0; i < 5; ++i) {
        append();
        for (auto* follower : {&a, &b}) EXPECT_EQ(follower->take().size(), 1u);
    }
    EXPECT_EQ(reads(), before);
    EXPECT_TRUE(has_all(a));
    EXPECT_TRUE(has_all(b));
}

TEST_F(FeedTest, SmallBatchesAreCombinedWhileAMessageIsInFlight) {
    attach_two();
    const auto before = reads();
    for (int i = 0; i < 5; ++i) {
        append();
        EXPECT_EQ(a.take().size(), 1u);
    }
    EXPECT_EQ(b.take().size(), 1u);
    EXPECT_TRUE(b.take().empty());
    EXPECT_EQ(reads(), before);
    EXPECT_TRUE(has_all(a));
    EXPECT_TRUE(has_all(b));
}

TEST_F(FeedTest, CachedAndUncachedBatchesShareAMessage) {
    attach_two();
    const std::vector<std::function<void()>> others{
        [&] { append(kSmallBytes); },
        [&] {
            partition().append_marker({{7}, 0, 1, true}, 1, 1s, [](const auto&) {});
        }};
    for (const auto& other : others) {
        const auto before = reads();
        append();
        other();
        append();
        EXPECT_EQ(a.take().size(), 1u);
        EXPECT_TRUE(a.take().empty());
        EXPECT_GT(reads(), before);
        EXPECT_TRUE(has_all(a));
    }
}

TEST_F(FeedTest, BatchesBeyondTheCacheAreReadFromTheLog) {
    attach_two();
    for (int i = 0; i < 100; ++i) append(1000);
    EXPECT_EQ(a.take().size(), 1u);
    EXPECT_LT(a.held.size(), 3 * kSmallBytes);
    EXPECT_EQ(a.take().size(), 1u);
    EXPECT_TRUE(a.take().empty());
    EXPECT_TRUE(has_all(a));
}

/// The log may have been compacted since the append.
TEST_F(FeedTest, AnAttachingFollowerIsSentTheCurrentLog) {
    attach_two();
    append();
    EXPECT_EQ(a.take().size(), 1u);  // b has yet to get it
    const auto last = logged(1).slices.at(0);
    disk.flip_bit(last.file->path(), last.position + kafka::batch_field::leader_epoch, 0);
    attach(c, 1);
    EXPECT_TRUE(has_all(c, 1));
}

TEST_F(FeedTest, AFollowerThatCatchesUpIsNotSentAWrongChecksum) {
    append();
    const auto last = logged(0).slices.at(0);
    disk.flip_bit(last.file->path(), last.position + last.size - 2, 0);
    attach(c);
    EXPECT_TRUE(c.held.empty());
}

TEST_F(FeedTest, TruncatedBatchesAreNeverSent) {
    attach_two();
    append();
    partition().assign(led_by(2, 2));
    partition().receive(replica::AttachReply{
        .epoch = 2, .session = exchange.last_attach.session, .outcome = replica::Diverged{{1, 1}}});
    ASSERT_EQ(partition().log().end(), 1);
    partition().assign(led_by(1, 3));
    append(200);
    attach(a, 1);
    EXPECT_TRUE(has_all(a));
}

}  // namespace
}  // namespace replication::streams
