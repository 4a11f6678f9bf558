#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "common/io/fake_shards.h"
#include "common/io/memory_disk.h"
#include "replication/partition.h"
#include "replication/testing.h"
#include "services/share/state/coordinators.h"
#include "storage/store/memory_store.h"

namespace share::state {
namespace {

using kafka::ErrorCode;

/// A real partition on an in-memory disk, and one manually driven shard.
class ShareCoordinatorTest : public testing::Test, Environment {
  protected:
    using Slot = std::shared_ptr<std::optional<Response>>;

    ShareCoordinatorTest() {
        coordinators.topic_exists(1);
        open();
        lead(replication::testing::led_alone(0));
        call(InitializeRequest{key, 1, 0});
        call(ReadRequest{key, 5});
    }
    ~ShareCoordinatorTest() override {
        coordinators.remove(0);
        partition->abandon();
    }

    bool exists(const io::Shard&, const base::TopicPartition&) const override {
        return topic_exists;
    }
    base::TimestampMs wall_clock() const override { return 1'700'000'000'000 + shard.now(); }

    void open() {
        auto log = storage::Log::open(
            {.directory = "/data/state-0", .id = identity.id, .disk = &disk, .store = &store}, {},
            wall_clock());
        CHECK(log.ok()) << log.status();
        partition = std::make_unique<replication::Partition>(
            *std::move(log), shards, shard, identity, replication::Partition::Options{}, alone,
            alone);
    }
    void lead(const replica::Assignment& assignment) {
        partition->assign(assignment);
        coordinators.lead(0, *partition, assignment.row.epoch);
        shards.settle();
    }
    /// Fails over to a new coordinator with the same disk.
    void fail_over(base::LeaderEpoch epoch) {
        coordinators.remove(0);
        partition->abandon();
        open();
        lead(replication::testing::led_alone(epoch));
    }
    void pass(int64_t seconds) {
        for (; seconds > 0; --seconds) {
            shards.pass(std::chrono::seconds(1));
            shards.settle();
        }
    }
    Slot submit(Request request) {
        auto slot = std::make_shared<std::optional<Response>>();
        coordinators.submit(shard, std::move(request),
                            [slot](Response r) { *slot = std::move(r); });
        return slot;
    }
    static Response response_in(const Slot& slot) {
        return slot->value_or(Response{{ErrorCode::unknown_server_error, "no response"}});
    }
    Response call(Request request) {
        const auto slot = submit(std::move(request));
        shards.settle();
        return response_in(slot);
    }
    WriteRequest accept(base::Offset offset) const {
        return {key, 1, 5, 0, 1, {{offset, offset, DeliveryState::acknowledged, 1}}};
    }

    const Key key{"g", {{1, 2}, 0}};
    const replication::Partition::Identity identity{
        {.topic = {1, 3}, .index = 0},
        {replication::testing::kSelf, replication::testing::kBrokerEpoch}};
    bool topic_exists = true;
    io::MemoryDisk disk;
    storage::MemoryStore store;
    io::FakeShards shards;
    io::Shard& shard = shards.at(0);
    replication::Alone alone;
    Coordinators coordinators{
        shards, {.cold_snapshot_interval_ms = 2000, .prune_interval_ms = 3000}, *this};
    std::unique_ptr<replication::Partition> partition;
};

TEST_F(ShareCoordinatorTest, TheNextCoordinatorReplaysEveryUpdate) {
    for (const base::Offset offset : {1, 3, 5}) call(accept(offset));
    fail_over(1);
    EXPECT_EQ(call(ReadRequest{key, 5}).state.batches.size(), 3u);
}

TEST_F(ShareCoordinatorTest, WritesOfOneTurnShareABatch) {
    const auto first = submit(accept(1));
    submit(accept(3));
    EXPECT_FALSE(*first);
    shards.settle();
    EXPECT_EQ(response_in(first).error.code, ErrorCode::none);
    const auto read = coordination::coordinator_log_of(*partition)->read(2, -1, 1);
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(read->next, 4);
}

TEST_F(ShareCoordinatorTest, AWriteWithoutEnoughReplicasIsUndone) {
    lead(replication::testing::assigned(0, 1, {0, 1}, {0}, 2));
    EXPECT_EQ(call(accept(1)).error.code, ErrorCode::coordinator_not_available);
    lead(replication::testing::assigned(0, 2, {0}, {0}));
    const auto read = call(ReadRequest{key, 5});
    EXPECT_EQ(read.error.code, ErrorCode::none);
    EXPECT_TRUE(read.state.batches.empty());
}

TEST_F(ShareCoordinatorTest, PendingRequestsFailWhenLeadershipIsLost) {
    const auto pending = submit(accept(1));
    coordinators.follow(0, *partition);
    EXPECT_EQ(response_in(pending).error.code, ErrorCode::not_coordinator);
    EXPECT_EQ(call(SummaryRequest{key}).error.code, ErrorCode::not_coordinator);
}

TEST_F(ShareCoordinatorTest, TheLogIsPrunedUpToTheOldestSnapshot) {
    call(accept(1));
    call(accept(3));
    pass(4);
    EXPECT_EQ(partition->log().start(), 4);
    EXPECT_EQ(partition->log().end(), 5);
    fail_over(1);
    EXPECT_EQ(call(ReadRequest{key, 5}).state.batches.size(), 2u);
}

TEST_F(ShareCoordinatorTest, LeaderChangesDoNotPostponePruning) {
    call(accept(1));
    call(accept(3));
    for (base::LeaderEpoch epoch = 1; epoch <= 4; ++epoch) {
        coordinators.follow(0, *partition);
        lead(replication::testing::led_alone(epoch));
        pass(1);
    }
    EXPECT_EQ(partition->log().start(), 4);
    EXPECT_EQ(call(ReadRequest{key, 5}).state.batches.size(), 2u);
}

TEST_F(ShareCoordinatorTest, ReplicaMovesDoNotPostponePruning) {
    call(accept(1));
    call(accept(3));
    for (base::LeaderEpoch epoch = 1; epoch <= 4; ++epoch) {
        fail_over(epoch);
        pass(1);
    }
    EXPECT_EQ(partition->log().start(), 4);
    EXPECT_EQ(call(ReadRequest{key, 5}).state.batches.size(), 2u);
}

TEST_F(ShareCoordinatorTest, DeletingATopicDeletesItsState) {
    topic_exists = false;
    coordinators.topics_deleted();
    EXPECT_EQ(call(accept(1)).error.code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(call(DeleteRequest{{"other", key.partition}}).error.code, ErrorCode::none);
    topic_exists = true;
    fail_over(1);
    EXPECT_EQ(call(ReadRequest{key, 5}).error.code, ErrorCode::invalid_request);
}

}  // namespace
}  // namespace share::state
