#include "broker/requests/markers.h"

#include <gmock/gmock.h>

#include "broker/requests/transaction_gate.h"
#include "broker/settings.h"
#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "replication/partitions.h"
#include "replication/testing.h"
#include "services/groups/coordinators.h"
#include "storage/store/memory_store.h"

namespace broker {
namespace {

using kafka::ErrorCode;
using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr base::TopicId kMarkedTopic{1, 2};

/// The sender runs on broker 0. set_leaders() sets the leader of each partition of orders; -1 is
/// none.
class MarkerSenderTest : public testing::Test, MarkerWriter, rpc::TransactionCalls {
  protected:
    struct Message {
        int to = -1;
        std::vector<rpc::MarkerToWrite> markers;
        base::Function<void(const std::vector<rpc::MarkerWritten>&)> written;
        base::Function<void(const base::Status&)> end;
    };

    void set_leaders(const std::vector<int>& leaders) {
        metadata::Delta delta(metadata::Image::empty());
        EXPECT_TRUE(delta.replay(metadata::topic_record("orders", kMarkedTopic)).ok());
        for (size_t i = 0; i < leaders.size(); ++i) {
            metadata::Partition p;
            p.index = static_cast<int32_t>(i);
            p.replicas = p.isr = {{0}, {1}, {2}};
            p.leader = {leaders[i]};
            p.leader_epoch = 4;
            EXPECT_TRUE(delta.replay(metadata::partition_record(kMarkedTopic, p)).ok());
        }
        local().update_newest(delta.apply({++index_, 1}));
        local().image = local().newest;
        local().topic_waits.on_new_image();
    }
    Local& local() { return *locals[0]; }

    void send(const std::set<int32_t>& partitions, int16_t client_version = 2) {
        submit(partitions, client_version);
        shards.run_posted();
    }
    /// Results are recorded as "partition" or "partition!code".
    void submit(const std::set<int32_t>& partitions, int16_t client_version = 2) {
        transactions::Markers markers{.id = {.coordinator_epoch = 9, .number = 1},
                                      .transactional_id = "id",
                                      .producer = {7, 3},
                                      .commit = true,
                                      .client_version = client_version,
                                      .partitions = {}};
        for (const auto p : partitions) markers.partitions.insert({"orders", p});
        sender.send(shards.at(0), std::move(markers), [this](const auto& p, ErrorCode error) {
            const auto code = static_cast<int>(error);
            results.push_back(std::to_string(p.index) +
                              (code == 0 ? "" : "!" + std::to_string(code)));
        });
    }
    std::vector<std::string> take_results() { return std::exchange(results, {}); }

    void write(io::Shard&, const std::string& topic, const rpc::MarkerToWrite& marker,
               Done done) override {
        EXPECT_EQ(topic, "orders");
        local_writes.emplace_back(marker, std::move(done));
    }
    void add_partition(io::Shard&, base::BrokerId, const rpc::AddPartitionRequest&, milliseconds,
                       base::Function<void(base::Result<rpc::AddPartitionResult>)>) override {}
    void write(io::Shard&, base::BrokerId leader, const std::vector<rpc::MarkerToWrite>& markers,
               milliseconds, base::Function<void(const std::vector<rpc::MarkerWritten>&)> written,
               base::Function<void(const base::Status&)> done) override {
        messages.push_back({leader.value, markers, std::move(written), std::move(done)});
    }

    io::FakeShards shards;
    Settings settings;
    std::vector<std::unique_ptr<Local>> locals = [this] {
        std::vector<std::unique_ptr<Local>> out;
        out.push_back(std::make_unique<Local>(shards.at(0), settings));
        return out;
    }();
    LeaderWatch watch{locals};
    MarkerSender sender{{0}, locals, *this, *this, watch};
    std::vector<std::pair<rpc::MarkerToWrite, Done>> local_writes;
    std::vector<Message> messages;
    std::vector<std::string> results;

  private:
    int64_t index_ = 0;
};

TEST_F(MarkerSenderTest, SendsEachMarkerToItsLeaderAndReportsItSeparately) {
    set_leaders({0, 1, 2, 1});
    send({0, 1, 2, 3});
    ASSERT_EQ(local_writes.size(), 1);
    const auto& marker = local_writes[0].first;
    EXPECT_EQ(marker.partition, (base::TopicPartition{kMarkedTopic, 0}));
    EXPECT_EQ(marker.marker, (kafka::TransactionMarker{{7}, 3, 9, true}));
    EXPECT_EQ(marker.transaction_version, 2);
    ASSERT_EQ(messages.size(), 2);
    EXPECT_EQ(messages[0].to, 1);
    EXPECT_EQ(messages[0].markers.size(), 2) << "together, as both are there at once";
    EXPECT_EQ(messages[1].to, 2);

    messages[0].written({{1, ErrorCode::none}});
    EXPECT_THAT(take_results(), ElementsAre("3"));
    messages[0].written({{0, ErrorCode::not_enough_replicas}, {1, ErrorCode::none}, {2, {}}});
    EXPECT_THAT(take_results(), ElementsAre("1!19")) << "and nothing twice";
    local_writes[0].second(ErrorCode::none);
    EXPECT_THAT(take_results(), ElementsAre("0"));
}

TEST_F(MarkerSenderTest, TransactionsThatEndTogetherShareAMessage) {
    set_leaders({1, 1});
    submit({0});
    submit({1});
    shards.run_posted();
    ASSERT_EQ(messages.size(), 1);
    messages[0].written({{1, ErrorCode::none}});
    EXPECT_THAT(take_results(), ElementsAre("1")) << "and neither waits for the other";
}

TEST_F(MarkerSenderTest, MarkersWithoutAResultFailWhenTheCallEnds) {
    set_leaders({1, 1, 1});
    send({0, 1, 2});
    messages[0].written({{1, ErrorCode::none}});
    messages[0].end(base::unavailable("gone"));
    EXPECT_THAT(take_results(), ElementsAre("1", "0!13", "2!13"));
}

TEST_F(MarkerSenderTest, StopsWaitingForALeaderThatWasReplaced) {
    set_leaders({1, 1});
    send({0, 1});
    shards.pass(milliseconds(1000));
    EXPECT_THAT(take_results(), IsEmpty());
    set_leaders({2, 1});
    shards.pass(milliseconds(100));
    EXPECT_THAT(take_results(), ElementsAre("0!6"));
    messages[0].written({{0, ErrorCode::none}, {1, ErrorCode::none}});
    EXPECT_THAT(take_results(), ElementsAre("1")) << "and is answered once";
    shards.pass(milliseconds(100));
    EXPECT_EQ(shards.timers(), 0) << "nobody is waited for";
}

TEST_F(MarkerSenderTest, SkipsDeletedPartitionsButNotOfflineOnes) {
    set_leaders({-1});
    send({0, 1});
    EXPECT_THAT(take_results(), ElementsAre("1"));
    shards.pass(milliseconds(1000));
    EXPECT_THAT(take_results(), ElementsAre("0!5"));
}

TEST_F(MarkerSenderTest, AMarkerGoesOutAsSoonAsThereIsALeader) {
    set_leaders({-1});
    send({0});
    set_leaders({-1});
    EXPECT_THAT(messages, IsEmpty());
    set_leaders({2});
    shards.run_posted();
    ASSERT_EQ(messages.size(), 1);
    EXPECT_EQ(messages[0].to, 2);
}

TEST_F(MarkerSenderTest, MarkersOfOlderClientsAreNumberedAndForOneLeaderEpoch) {
    set_leaders({1, -1});
    send({0}, 0);
    send({0}, 0);
    ASSERT_EQ(messages.size(), 2);
    EXPECT_EQ(messages[0].markers[0].number, 1);
    EXPECT_EQ(messages[1].markers[0].number, 2);
    EXPECT_EQ(messages[0].markers[0].leader_epoch, 4);
    EXPECT_EQ(sender.sent(), 2);
    send({1}, 0);
    EXPECT_THAT(take_results(), ElementsAre("1!5"))
        << "the next leader's epoch would not be today's";
}

/// This broker leads partition 0 of orders.
class MarkerWriterTest : public testing::Test, TransactionGate::Outside, groups::Topics {
  protected:
    MarkerWriterTest() {
        groups.topic_exists(1);
        EXPECT_TRUE(disk.make_directories("/data").ok());
        partitions.registered(replication::testing::kBrokerEpoch);
        shards.settle();
        partitions.open(kId, {.topic = "orders"}, replication::testing::led_alone(4),
                        [](const base::Status& status) { EXPECT_TRUE(status.ok()) << status; });
        shards.settle();
    }
    ~MarkerWriterTest() override { partition().abandon(); }

    replication::Partition& partition() { return **partitions.find(kId); }
    bool is_transaction_open(const base::TopicPartition&,
                             const transactions::Producer&) const override {
        return first_open() >= 0;
    }
    bool is_verification_enabled(const base::TopicPartition&) const override { return true; }
    void call_coordinator(io::Shard&, const VerificationRequest&, milliseconds,
                          base::Function<void(TransactionGate::CoordinatorResult)> done) override {
        done({ErrorCode::none, {9, sent}});
    }
    std::optional<base::Uuid> id_of(const io::Shard&, const std::string&) const override {
        return std::nullopt;
    }
    base::Offset first_open() const {
        const auto& states = (*partitions.find(kId))->log().producers().states();
        const auto state = states.find(base::ProducerId{7});
        return state == states.end() ? -1 : state->second.current_transaction_start;
    }

    /// Produces a batch as a pre-KIP-890 client, starting its next transaction if none is open.
    void produce() {
        gate.verify({.partition = kId,
                     .topic = "orders",
                     .transactional_id = "id",
                     .producer = {7, 0},
                     .timeout = milliseconds(1000)},
                    [this](ErrorCode error) {
                        EXPECT_EQ(error, ErrorCode::none);
                        kafka::BatchBuilder builder({.producer_id = {7},
                                                     .producer_epoch = 0,
                                                     .base_sequence = sequence++,
                                                     .transactional = true});
                        builder.add(1000, "k", "value");
                        auto bytes = std::move(builder).build();
                        partition().append(bytes, replication::Acks::all, milliseconds(1000),
                                           [](const auto& done) { EXPECT_TRUE(done.ok()); });
                    });
        shards.settle();
    }
    ErrorCode write_marker(uint64_t number, base::LeaderEpoch leader_epoch = 4) {
        ErrorCode out = ErrorCode::unknown_server_error;
        writer->write(shards.at(0), "orders",
                      {.partition = kId,
                       .marker = {{7}, 0, 9, true},
                       .leader_epoch = leader_epoch,
                       .number = number},
                      [&out](ErrorCode error) { out = error; });
        shards.settle();
        return out;
    }

    static constexpr base::TopicPartition kId{kMarkedTopic, 0};
    io::MemoryDisk disk;
    storage::MemoryStore store;
    mutable io::FakeShards shards;
    mutable replication::Partitions partitions{
        shards, disk, store, replication::testing::kSelf, {"/data"}};
    TransactionGate gate{shards, *this};
    groups::Coordinators groups{shards, {}, *this};
    std::unique_ptr<MarkerWriter> writer = marker_writer(partitions, groups, gate);
    uint64_t sent = 0;  // markers sent by the coordinator
    int32_t sequence = 0;
};

TEST_F(MarkerWriterTest, AMarkerEndsTheTransaction) {
    produce();
    EXPECT_EQ(first_open(), 0);
    EXPECT_EQ(write_marker(1), ErrorCode::none);
    EXPECT_EQ(first_open(), -1);
}

TEST_F(MarkerWriterTest, ALateMarkerDoesNotEndTheNextTransactionOfTheSameEpoch) {
    produce();
    // The first marker was delayed on its way, so another was sent.
    EXPECT_EQ(write_marker(2), ErrorCode::none);
    sent = 2;
    produce();
    EXPECT_EQ(first_open(), 2);
    EXPECT_EQ(write_marker(1), ErrorCode::concurrent_transactions);
    EXPECT_EQ(first_open(), 2);
    EXPECT_EQ(write_marker(3), ErrorCode::none);
    EXPECT_EQ(first_open(), -1);
}

TEST_F(MarkerWriterTest, AMarkerForAnEarlierEpochOfTheLeaderIsRefused) {
    produce();
    EXPECT_EQ(write_marker(5, 3), ErrorCode::not_leader_or_follower);
    EXPECT_EQ(first_open(), 0);
    EXPECT_EQ(write_marker(6, -1), ErrorCode::none) << "an operator's has none";
}

TEST_F(MarkerWriterTest, ReportsAnUnknownPartition) {
    ErrorCode out = ErrorCode::none;
    writer->write(shards.at(0), "orders", {.partition = {kMarkedTopic, 5}},
                  [&out](ErrorCode error) { out = error; });
    EXPECT_EQ(out, ErrorCode::unknown_topic_or_partition);
}

}  // namespace
}  // namespace broker
