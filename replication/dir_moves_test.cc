// Moves between log directories, as the rest of the broker sees them.
#include <gmock/gmock.h>

#include "replication/partition_fixture.h"
#include "replication/partitions.h"

namespace replication {
namespace {

class DirMovesTest : public ::testing::Test {
  protected:
    using Code = kafka::ErrorCode;
    using Paths = std::vector<std::string>;
    static constexpr const char* name = "AAAAAAAAAAEAAAAAAAAAAg.0";

    DirMovesTest() {
        for (const auto& dir : dirs) EXPECT_TRUE(disk->make_directories(dir).ok());
        EXPECT_TRUE(disk->sync_directory("/").ok());
        settings.topic = "orders";
        settings.log.segment_bytes = 5000;
        settings.log.retention_ms = -1;
        start();
    }
    ~DirMovesTest() override { drop(); }

    void start() {
        shards = std::make_unique<io::FakeShards>();
        partitions = std::make_unique<Partitions>(*shards, *disk, *store, testing::kSelf, dirs);
        partitions->registered(testing::kBrokerEpoch);
        shards->settle();
    }
    void drop() {
        if (const auto found = partitions->find(kId); found.ok()) (*found)->abandon();
        partitions.reset();
        shards.reset();
    }
    void restart() {
        drop();
        disk = disk->after_process_crash();
        store = store->after_process_crash();
        start();
    }
    void open() {
        partitions->open(kId, settings, testing::led_alone(0),
                         [](const base::Status& status) { EXPECT_TRUE(status.ok()) << status; });
        shards->settle();
    }
    Partition& partition() { return **partitions->find(kId); }
    /// About 1 KB, without running the pool.
    void append() {
        kafka::BatchBuilder builder(kafka::BatchBuilder::Options{});
        builder.add(io::wall_clock(), "key", std::string(1000, 'v'));
        auto bytes = std::move(builder).build();
        partition().append(bytes, Acks::all, kTimeout,
                           [this](const auto& done) { acknowledged += done.ok(); });
    }
    void open_with_records(int count = 20) {
        open();
        for (int i = 0; i < count; ++i) append();
        shards->settle();
    }
    void pass(int ms) {
        for (shards->settle(); ms > 0; ms -= 100) {
            shards->pass(std::chrono::milliseconds(100));
            shards->settle();
        }
    }
    Code move(size_t to) { return partitions->move(kId, "orders", to); }
    /// Begins a move to /b that takes several seconds.
    void begin_slow_move() {
        open_with_records();
        partitions->set_move_options({.bytes_per_s = 4096});
        ASSERT_EQ(move(1), Code::none);
        pass(1000);
        ASSERT_EQ(copies(), (Paths{"/a", "/b.moving"}));
    }
    /// The log directories that have a directory of the partition, each with its suffix.
    Paths copies() {
        Paths out;
        for (const auto& dir : dirs) {
            const auto entries = disk->list(dir);
            for (const auto& entry : *entries)
                out.push_back(dir + entry.substr(std::string_view(name).size()));
        }
        return out;
    }
    size_t log_dir() { return partitions->usage(shards->at(0)).at(0).log_dir; }
    std::vector<Partitions::Usage> futures() { return partitions->future_usage(shards->at(0)); }

    const Paths dirs = {"/a", "/b", "/c"};
    Partitions::Settings settings;
    int acknowledged = 0;
    std::unique_ptr<io::MemoryDisk> disk = std::make_unique<io::MemoryDisk>();
    std::unique_ptr<storage::MemoryStore> store = std::make_unique<storage::MemoryStore>();
    std::unique_ptr<io::FakeShards> shards;
    std::unique_ptr<Partitions> partitions;
};

TEST_F(DirMovesTest, APartitionThatAlwaysSyncsMovesAndRefusesNothing) {
    open_with_records();
    const Partition* before = &partition();
    ASSERT_EQ(move(1), Code::none);
    for (int i = 0; i < 20; ++i) {
        append();
        shards->run_one_blocking();
        append();
        shards->run_posted();
    }
    EXPECT_EQ(log_dir(), 1u);
    shards->settle();
    EXPECT_EQ(acknowledged, 60);
    EXPECT_EQ(&partition(), before) << "coordinators keep their reference";
    EXPECT_EQ(copies(), Paths{"/b"});
    EXPECT_TRUE(futures().empty());
    restart();
    open();
    EXPECT_EQ(partition().log().end(), 60);
}

TEST_F(DirMovesTest, AThrottledMoveShowsItsProgress) {
    begin_slow_move();
    pass(1000);
    ASSERT_EQ(futures().size(), 1u);
    EXPECT_EQ(futures()[0].log_dir, 1u);
    EXPECT_THAT(futures()[0].bytes, ::testing::AllOf(::testing::Ge(4096u), ::testing::Le(12288u)));
    EXPECT_THAT(futures()[0].lag, ::testing::AllOf(::testing::Ge(8), ::testing::Le(13)));
    partitions->set_move_options({});
    pass(100);
    EXPECT_EQ(copies(), Paths{"/b"});
}

TEST_F(DirMovesTest, AnotherDestinationDropsTheCopy) {
    begin_slow_move();
    ASSERT_EQ(move(2), Code::none);
    pass(10'000);
    EXPECT_EQ(copies(), Paths{"/c"});
}

TEST_F(DirMovesTest, ThePresentDirectoryCancels) {
    begin_slow_move();
    ASSERT_EQ(move(0), Code::none);
    EXPECT_TRUE(futures().empty());
    pass(100);
    EXPECT_EQ(copies(), Paths{"/a"});
}

TEST_F(DirMovesTest, ACordonOfTheDestinationEndsTheMove) {
    begin_slow_move();
    partitions->set_move_options({.cordoned = {false, true}});
    pass(100);
    EXPECT_EQ(copies(), Paths{"/a"});
    EXPECT_TRUE(futures().empty());
}

TEST_F(DirMovesTest, ADeletionLeavesNothing) {
    begin_slow_move();
    partitions->remove(kId, [](const base::Status& status) { EXPECT_TRUE(status.ok()); });
    pass(100);
    EXPECT_EQ(copies(), Paths{});
    EXPECT_TRUE(store
                    ->scan("log/",
                           [](auto key, auto) {
                               ADD_FAILURE() << key;
                               return true;
                           })
                    .ok());
}

TEST_F(DirMovesTest, ADeletionJustBeforeTheSwitchDoesNotBlockLaterMoves) {
    open_with_records();
    ASSERT_EQ(move(1), Code::none);
    shards->run_posted();
    append();
    shards->run_one_blocking();
    shards->run_posted();
    ASSERT_EQ(copies(), (Paths{"/a", "/b.moving"}));
    partitions->remove(kId, [](const base::Status&) {});
    shards->settle();
    open_with_records();
    ASSERT_EQ(move(2), Code::none);
    shards->settle();
    EXPECT_EQ(copies(), Paths{"/c"});
}

TEST_F(DirMovesTest, AMoveBeginsAgainAfterARestart) {
    begin_slow_move();
    restart();
    EXPECT_EQ(copies(), Paths{"/a"});
    open();
    EXPECT_EQ(copies(), Paths{"/b"});
    EXPECT_EQ(partition().log().end(), 20);
}

TEST_F(DirMovesTest, AFailedOrFullDestinationLeavesThePartitionWorking) {
    open_with_records();
    disk->fail(io::MemoryDisk::Operation::sync, 1, 1, "/b/");
    ASSERT_EQ(move(1), Code::none);
    shards->settle();
    EXPECT_TRUE(partitions->fenced(1));
    disk->set_capacity(30'000);
    ASSERT_EQ(move(2), Code::none);
    append();
    shards->settle();
    EXPECT_EQ(acknowledged, 21);
    restart();
    open();
    EXPECT_EQ(copies(), Paths{"/a"});
}

TEST_F(DirMovesTest, AReplicaLeavesNoFailedDirectory) {
    open_with_records();
    disk->fail(io::MemoryDisk::Operation::sync);
    append();
    shards->settle();
    EXPECT_EQ(move(1), Code::kafka_storage_error);
}

TEST_F(DirMovesTest, TheSwitchWaitsForACompactionPass) {
    open_with_records();
    partition().pause_retention();
    ASSERT_EQ(move(1), Code::none);
    pass(500);
    EXPECT_EQ(log_dir(), 0u);
    partition().resume_retention(io::wall_clock());
    pass(100);
    EXPECT_EQ(log_dir(), 1u);
}

TEST_F(DirMovesTest, AReplicaThatComesLaterIsPlacedAsRequested) {
    EXPECT_EQ(move(2), Code::replica_not_available);
    open();
    EXPECT_EQ(log_dir(), 2u);
    EXPECT_EQ(copies(), Paths{}) << "it was not moved there";
    restart();
    open_with_records();
    EXPECT_EQ(copies(), Paths{"/c"});
}

TEST_F(DirMovesTest, ACordonedDirectoryGetsNoNewReplica) {
    partitions->set_move_options({.cordoned = {true, true, false}});
    open_with_records();
    EXPECT_EQ(copies(), Paths{"/c"});
}

/// The state after the commit of a move from /a to /b, as this release stores it.
TEST_F(DirMovesTest, AStoredMoveIsFinishedAtTheStart) {
    const std::string suffix = std::string("/") + name + ".moving";
    ASSERT_TRUE(disk->make_directories("/a" + suffix).ok());
    ASSERT_TRUE(disk->open("/a" + suffix + "/generation-7", io::Open::create).ok());
    ASSERT_TRUE(disk->make_directories("/b" + suffix).ok());
    ASSERT_TRUE(disk->open("/b" + suffix + "/generation-8", io::Open::create).ok());
    storage::WriteBatch rows;
    rows.put("log/AAAAAAAAAAEAAAAAAAAAAg/0000000000/generation", "generation-8");
    rows.put("log/AAAAAAAAAAEAAAAAAAAAAg/0000000000/pinned", "/c");
    ASSERT_TRUE(store->write(rows, storage::Store::Durability::synced).ok());
    restart();
    EXPECT_EQ(copies(), Paths{"/b"});
    open();
    EXPECT_EQ(copies(), Paths{"/c"});
}

}  // namespace
}  // namespace replication
