#include "storage/large_snapshots.h"

#include "common/io/fake_shards.h"
#include "storage/log_fixture.h"

namespace storage {
namespace {

/// A log whose first segment has more producers than fit into a row.
class LargeSnapshotsTest : public LogTest {
  protected:
    static constexpr base::Offset many = max_producers_in_row + 1;

    LargeSnapshotsTest() {
        config.segment_bytes = 1 << 30;
        config.index_interval_bytes = 4096;
        open_with_threads();
        for (int64_t producer = 0; producer < many; ++producer)
            EXPECT_TRUE(append(from_producer(producer, 0)).ok());
        EXPECT_TRUE(log->roll(now).ok());
        sync();
        EXPECT_TRUE(log->checkpoint(many).ok());
    }
    ~LargeSnapshotsTest() override { log.reset(); }

    void open_with_threads() {
        Log::Place with_threads = place();
        with_threads.threads = threads.get();
        log = *Log::open(with_threads, config, now);
    }
    /// Discards the background work that has not run yet.
    void crash_and_open() {
        log.reset();
        threads = std::make_unique<io::FakeShards>();
        crash();
        open_with_threads();
    }
    size_t delete_first_segment() {
        EXPECT_TRUE(log->advance_start(many).ok());
        return *log->remove_deleted(log->end(), now);
    }
    std::vector<std::string> snapshot_files() {
        auto names = files();
        std::erase_if(names, [](const auto& name) { return !name.ends_with(".producers"); });
        return names;
    }
    void remove_snapshot_files() {
        for (const auto& name : snapshot_files())
            EXPECT_TRUE(disk->remove("data/topic-0/" + name).ok());
    }
    std::string row(base::Offset at) { return store->get(snapshot_key(id, at))->value_or(""); }
    /// Too long for EXPECT_EQ to print.
    std::string state() { return log->producers().serialize(); }

    std::unique_ptr<io::FakeShards> threads = std::make_unique<io::FakeShards>();
};

TEST_F(LargeSnapshotsTest, AnotherThreadWritesTheStateThatTheLogHadWhenItRolled) {
    const std::string at_roll = state();
    ASSERT_TRUE(append(from_producer(0, 1)).ok());
    EXPECT_LT(row(many).size(), 100u);
    EXPECT_FALSE(parse_snapshot(place(), row(many)).ok()) << "not written yet";
    threads->settle();
    EXPECT_TRUE(parse_snapshot(place(), row(many))->producers.serialize() == at_roll);
}

TEST_F(LargeSnapshotsTest, ACrashBeforeTheFileIsWrittenLosesNoProducer) {
    const std::string before = state();
    EXPECT_EQ(delete_first_segment(), 0u) << "only its records know the producers";
    crash_and_open();
    EXPECT_TRUE(state() == before);
}

TEST_F(LargeSnapshotsTest, ProducersOutliveTheirSegmentAndAPowerLoss) {
    const std::string before = state();
    threads->settle();
    EXPECT_EQ(delete_first_segment(), 1u);
    lose_power(1);
    open();
    EXPECT_TRUE(state() == before);
}

TEST_F(LargeSnapshotsTest, TruncationReadsNoFile) {
    threads->settle();
    ASSERT_EQ(delete_first_segment(), 1u);
    ASSERT_TRUE(append(from_producer(0, 1)).ok());
    const std::string before = state();
    ASSERT_TRUE(append(from_producer(0, 2)).ok());
    ASSERT_TRUE(append(from_producer(many, 0)).ok());
    remove_snapshot_files();
    ASSERT_TRUE(log->truncate_to(many + 1).ok());
    EXPECT_TRUE(state() == before);
}

TEST_F(LargeSnapshotsTest, TruncationReadsNoFileAfterARestart) {
    threads->settle();
    ASSERT_EQ(delete_first_segment(), 1u);
    const std::string committed = state();
    ASSERT_TRUE(append(from_producer(0, 1)).ok());
    crash_and_open();
    remove_snapshot_files();
    ASSERT_TRUE(log->truncate_to(many).ok());
    EXPECT_TRUE(state() == committed);
}

TEST_F(LargeSnapshotsTest, AFileIsRemovedWithItsSnapshotAfterARestart) {
    threads->settle();
    crash_and_open();
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_FALSE(snapshot_files().empty());
    ASSERT_TRUE(log->truncate_to(many - 1).ok());
    ASSERT_TRUE(log->maintain(now).ok());
    EXPECT_TRUE(snapshot_files().empty());
}

TEST_F(LargeSnapshotsTest, ACleanShutdownLeavesARowThatEveryReleaseReads) {
    const std::string before = state();
    ASSERT_TRUE(log->close(many).ok());
    EXPECT_TRUE(ProducerSnapshot::parse(row(many))->producers.serialize() == before);
}

}  // namespace
}  // namespace storage
