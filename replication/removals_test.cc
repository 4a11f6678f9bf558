// Deleting many partitions at once.
#include "replication/removals.h"

#include <gmock/gmock.h>

#include "replication/partition_fixture.h"
#include "replication/partitions.h"

namespace replication {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class RemovalsTest : public ::testing::Test {
  protected:
    using Operation = io::MemoryDisk::Operation;

    RemovalsTest() {
        EXPECT_TRUE(disk.make_directories("/data").ok() && disk.sync_directory("/").ok());
        partitions.registered(testing::kBrokerEpoch);
        shards.settle();
    }
    ~RemovalsTest() override {
        for (int index = 0; index < opened; ++index)
            if (const auto found = partitions.find(id(index)); found.ok()) (*found)->abandon();
    }

    static base::TopicPartition id(int index) { return {kId.topic, index}; }
    static std::string name(int index) {
        return kId.topic.to_string() + "." + std::to_string(index);
    }
    /// Opens `count` partitions with one record each.
    void open(int count) {
        for (; opened < count; ++opened) {
            partitions.open(id(opened), {}, testing::led_alone(0), [](const base::Status&) {});
            shards.settle();
            append(opened);
            shards.settle();
        }
    }
    void append(int index) {
        kafka::BatchBuilder builder(kafka::BatchBuilder::Options{});
        builder.add(1000, "", "value");
        auto bytes = std::move(builder).build();
        (*partitions.find(id(index)))->append(bytes, Acks::all, kTimeout, [this](const auto& done) {
            acknowledged += done.ok();
        });
    }
    /// Queues the removal of the first `count` partitions, without running the pool.
    void remove(int count) {
        for (int index = 0; index < count; ++index)
            partitions.remove(id(index), [this, index](const base::Status& status) {
                (status.ok() ? removed : failed).push_back(index);
            });
        shards.run_posted();
    }

    int opened = 0;
    int acknowledged = 0;
    std::vector<int> removed, failed;
    io::MemoryDisk disk;
    storage::MemoryStore store;
    io::FakeShards shards;
    Partitions partitions{shards, disk, store, testing::kSelf, {"/data"}};
};

TEST_F(RemovalsTest, ManyShareOneThreadAndOneSync) {
    open(50);
    const auto syncs = disk.count(Operation::sync_directory), writes = store.writes();
    remove(50);
    EXPECT_EQ(shards.blocking(), 1u);
    shards.settle();
    EXPECT_EQ(removed.size(), 50u);
    EXPECT_THAT(*disk.list("/data"), IsEmpty());
    EXPECT_EQ(disk.count(Operation::sync_directory), syncs + 1);
    EXPECT_EQ(store.writes(), writes + 1);
}

TEST_F(RemovalsTest, AProducerWaitsForOneGroupAtMost) {
    constexpr int many = Removals::max_group_size + 1;
    open(many + 1);
    remove(many);
    acknowledged = 0;
    append(many);
    shards.run_one_blocking();
    shards.run_one_blocking();
    shards.run_posted();
    EXPECT_EQ(acknowledged, 1);
    EXPECT_EQ(removed.size(), Removals::max_group_size);
    shards.settle();
    EXPECT_THAT(*disk.list("/data"), ElementsAre(name(many)));
}

TEST_F(RemovalsTest, AFailedRenameKeepsOnlyThatPartition) {
    open(3);
    disk.fail(Operation::rename, 1, 1, name(1));
    remove(3);
    shards.settle();
    EXPECT_THAT(removed, ElementsAre(0, 2));
    EXPECT_THAT(failed, ElementsAre(1));
    partitions.open(id(1), {}, testing::led_alone(1), [](const base::Status&) {});
    shards.settle();
    ASSERT_TRUE(partitions.find(id(1)).ok());
    EXPECT_EQ((*partitions.find(id(1)))->log().end(), 1);
}

TEST_F(RemovalsTest, AFailedFileRemovalIsFinishedAtTheNextStart) {
    open(3);
    disk.fail(Operation::remove, 1, 100, name(1));
    remove(3);
    shards.settle();
    EXPECT_THAT(removed, ElementsAre(0, 2));
    EXPECT_THAT(*disk.list("/data"), ElementsAre(name(1) + ".deleted"));
    disk.heal();
    EXPECT_TRUE(partitions.finish_removals().ok());
    EXPECT_THAT(*disk.list("/data"), IsEmpty());
}

TEST_F(RemovalsTest, NoFileIsRemovedBeforeTheRenamesAreDurable) {
    open(2);
    disk.fail(Operation::sync_directory);
    const auto before = disk.count(Operation::remove);
    remove(2);
    shards.settle();
    EXPECT_THAT(failed, ElementsAre(0, 1));
    EXPECT_EQ(disk.count(Operation::remove), before);
}

TEST_F(RemovalsTest, NoDirectoryIsRemovedBeforeItsRows) {
    open(2);
    store.fail_write();
    remove(2);
    shards.settle();
    EXPECT_THAT(failed, ElementsAre(0, 1));
    EXPECT_THAT(*disk.list("/data"), ElementsAre(name(0) + ".deleted", name(1) + ".deleted"));
}

}  // namespace
}  // namespace replication
