#include "storage/log_move.h"

#include <gmock/gmock.h>

#include <array>
#include <map>

#include "common/io/fake_shards.h"
#include "common/kafka/records/records.h"
#include "storage/cleaner/batches.h"
#include "storage/cleaner/cleanable_log.h"
#include "storage/future_log.h"
#include "storage/journal/testing.h"
#include "storage/log_fixture.h"
#include "storage/open_files_fixture.h"
#include "storage/read_fixture.h"

namespace storage {
namespace {

/// A store that loses power together with a disk: each write counts as one of its changes.
class StoreOnDisk final : public Store {
  public:
    StoreOnDisk(Store& store, io::Disk& disk) : store_(store), disk_(disk) {}

    base::Status write(const WriteBatch& batch, Durability durability) override {
        RETURN_IF_ERROR(disk_.sync_directory("store"));
        return store_.write(batch, durability);
    }
    base::Result<std::optional<std::string>> get(std::string_view key) const override {
        return store_.get(key);
    }
    base::Status scan(
        std::string_view prefix,
        const std::function<bool(std::string_view, std::string_view)>& row) const override {
        return store_.scan(prefix, row);
    }

  private:
    Store& store_;
    io::Disk& disk_;
};

/// A compacted log that moves between two log directories, each with a journal.
class LogMoveTest : public LogTest {
  protected:
    using Operation = io::MemoryDisk::Operation;
    using Names = std::vector<std::string>;
    static constexpr std::array<const char*, 2> dirs = {"a", "b"};
    const ScopedOpenFiles reopens_all{{.max_closable = 0}};

    LogMoveTest() {
        config.cleanup_compact = true;
        config.segment_bytes = 4 * 72;
        use_new_disk(0);
    }
    ~LogMoveTest() override { log.reset(); }  // the journals outlive it

    void use_new_disk(uint64_t seed) {
        log.reset();
        future.reset();
        disk = std::make_unique<io::MemoryDisk>(seed);
        store = std::make_unique<MemoryStore>();
        for (const char* dir : {"a", "b", "store"}) ASSERT_TRUE(disk->make_directories(dir).ok());
        ASSERT_TRUE(disk->sync_directory("/").ok());
        acknowledged.clear();
        value = 0;
        truncated = false;
        start();
    }
    static std::string directory(size_t dir) { return std::string(dirs[dir]) + "/p"; }
    Log::Place place_in(size_t dir) {
        return {.directory = directory(dir),
                .id = id,
                .disk = disk.get(),
                .store = rows.get(),
                .journal = journals[dir].get(),
                .threads = &threads};
    }
    /// In the order of a broker's start.
    void start() {
        log.reset();
        future.reset();
        rows = std::make_unique<StoreOnDisk>(*store, *disk);
        if (disk->exists(directory(0) + ".moving") || disk->exists(directory(1) + ".moving")) {
            ASSERT_EQ(recover_move(std::array{place_in(0), place_in(1)}), base::ok());
        }
        for (size_t i = 0; i < dirs.size(); ++i) {
            const auto directory_of = [i](const auto&) { return directory(i); };
            auto opened = open_prepared({dirs[i], {disk.get(), rows.get(), directory_of}, ++writer},
                                        32 * journal::block_bytes);
            ASSERT_TRUE(opened.ok()) << opened.status();
            journals[i] = *std::move(opened);
        }
        at = disk->exists(directory(1)) ? 1 : 0;
        auto opened = Log::open(place_in(at), config, now);
        ASSERT_TRUE(opened.ok()) << opened.status();
        log = *std::move(opened);
    }
    /// The directories of the partition, whatever their suffix.
    Names copies() {
        Names out;
        for (const char* dir : dirs) {
            const auto names = disk->list(dir);
            for (const auto& name : *names)
                if (name.starts_with("p")) out.push_back(std::string(dir) + "/" + name);
        }
        return out;
    }

    base::Status append_value(const std::string& key) {
        const auto done = append(cleaner::batch_of({{key, std::to_string(++value)}}, {}, now));
        return done.ok() ? base::ok() : base::unavailable(done.error().message);
    }
    base::Status sync_log() {
        auto taken = log->take_sync();
        if (!taken) return log->health();
        const bool shared = journals[at]->accepts(*taken);
        journaled += shared ? 1 : 0;
        auto outcome = shared ? journals[at]->run({&*taken, 1}) : taken->run();
        log->synced(*taken, outcome);
        return outcome;
    }
    /// Appends and syncs one record for each letter.
    base::Status produce(std::string_view keys) {
        for (const char key : keys) {
            RETURN_IF_ERROR(append_value({key}));
            RETURN_IF_ERROR(sync_log());
            acknowledged[{key}] = value;
        }
        return base::ok();
    }
    base::Status compact() { return cleaner::clean(*log, log->end(), now, map).status(); }
    base::Status begin() {
        ASSIGN_OR_RETURN(future, log->move().begin(place_in(1 - at), 10 * ++writer));
        return base::ok();
    }
    base::Status copy(uint64_t bytes = 1 << 20) {
        RETURN_IF_ERROR(log->move().update(*future));
        return future->copy(bytes).status();
    }
    base::Status finish() {
        ASSIGN_OR_RETURN(const bool switched, log->move().switch_to(*future));
        if (!switched) return base::precondition("not yet");
        at = 1 - at;
        return std::exchange(future, nullptr)->clean_up();
    }
    base::Status move() {
        RETURN_IF_ERROR(begin());
        RETURN_IF_ERROR(copy());
        return finish();
    }

    /// The last value of each key.
    std::map<std::string, int> table() {
        std::map<std::string, int> out;
        const auto read = read_across_segments(*log, log->start(), log->end(), 1 << 20, true);
        EXPECT_TRUE(read.ok()) << read.status();
        for (const auto& slice : read.ok() ? read->slices : std::vector<FileSlice>()) {
            base::Bytes bytes(slice.size);
            EXPECT_TRUE(slice.file->read_at(slice.position, bytes).ok());
            base::View rest = bytes;
            while (const auto one = kafka::take_batch(rest)) {
                EXPECT_TRUE(one->crc_ok());
                for (kafka::RecordReader reader(*one, one->records()); reader.next();)
                    out[std::string(base::as_text(*reader.record().key))] =
                        std::stoi(std::string(base::as_text(*reader.record().value)));
            }
        }
        return out;
    }

    /// To the other directory and back, with all that may happen to a log meanwhile.
    base::Status eventful_moves() {
        RETURN_IF_ERROR(produce("aabbccdefg"));
        RETURN_IF_ERROR(begin());
        RETURN_IF_ERROR(copy(400));
        RETURN_IF_ERROR(compact());
        RETURN_IF_ERROR(produce("hd"));
        const base::Offset committed = log->end();
        for (int i = 0; i < 6; ++i) RETURN_IF_ERROR(append_value("uncommitted"));
        RETURN_IF_ERROR(copy());
        RETURN_IF_ERROR(log->truncate_to(committed));
        truncated = true;
        RETURN_IF_ERROR(produce("ij"));
        RETURN_IF_ERROR(append_value("k"));
        RETURN_IF_ERROR(finish());
        acknowledged["k"] = value;
        RETURN_IF_ERROR(produce("almabn"));
        RETURN_IF_ERROR(compact());
        RETURN_IF_ERROR(move());
        return produce("opq");
    }
    void expect_one_whole_log() {
        ASSERT_LE(copies().size(), 1u);
        EXPECT_FALSE(log->incomplete());
        auto found = table();
        for (const auto& [key, last] : acknowledged) EXPECT_GE(found[key], last) << key;
        EXPECT_FALSE(truncated && found.contains("uncommitted"));
    }

    io::FakeShards threads;
    std::unique_ptr<StoreOnDisk> rows;
    std::array<std::unique_ptr<Journal>, 2> journals;
    std::shared_ptr<FutureLog> future;
    cleaner::KeyMap map{1 << 14, {3, 4}};
    size_t at = 0;
    uint64_t writer = 0;
    int value = 0;
    int journaled = 0;
    bool truncated = false;
    std::map<std::string, int> acknowledged;
};

TEST_F(LogMoveTest, ACrashAtAnyStepLeavesOneWholeLog) {
    const uint64_t before = disk->changes();
    ASSERT_EQ(eventful_moves(), base::ok());
    EXPECT_EQ(table(), acknowledged);
    EXPECT_GT(journaled, 10);
    const uint64_t steps = disk->changes() - before;
    for (uint64_t run = 0; run < 3 * (steps + 1) && !HasFailure(); ++run) {
        SCOPED_TRACE(run);
        use_new_disk(run);
        disk->stop_after(run / 3);
        EXPECT_EQ(eventful_moves().ok(), run / 3 == steps);
        if (run % 3 == 0) crash();
        else lose_power(run);
        ASSERT_NO_FATAL_FAILURE(start());
        expect_one_whole_log();
        // The start must have made its choice durable.
        ASSERT_EQ(produce("xyz"), base::ok());
        lose_power(run);
        ASSERT_NO_FATAL_FAILURE(start());
        expect_one_whole_log();
    }
}

TEST_F(LogMoveTest, AFailureOfAnyOperationLosesNothing) {
    for (const auto operation : {Operation::open, Operation::read, Operation::append,
                                 Operation::sync, Operation::sync_directory, Operation::rename}) {
        bool moved = false;
        for (uint64_t nth = 1; !moved && !HasFailure(); ++nth) {
            SCOPED_TRACE(testing::Message() << static_cast<int>(operation) << " " << nth);
            use_new_disk(nth);
            ASSERT_EQ(produce("abcdef"), base::ok());
            disk->fail(operation, nth);
            moved = move().ok();
            disk->heal();
            ASSERT_EQ(future ? future->clean_up() : base::ok(), base::ok());
            EXPECT_EQ(produce("g").ok(), log->health().ok());
            lose_power(nth);
            ASSERT_NO_FATAL_FAILURE(start());
            expect_one_whole_log();
        }
    }
}

TEST_F(LogMoveTest, TheOldJournalDoesNotWriteIntoALogThatReturns) {
    ASSERT_EQ(produce("ab"), base::ok());
    ASSERT_EQ(journaled, 1);
    ASSERT_EQ(move(), base::ok());
    ASSERT_EQ(log->truncate_to(1), base::ok());
    acknowledged.erase("b");
    ASSERT_EQ(produce("c"), base::ok());
    ASSERT_EQ(move(), base::ok());
    lose_power(1);
    start();
    EXPECT_EQ(table(), acknowledged);
}

TEST_F(LogMoveTest, RecordsThatReplaceTruncatedOnesAreCopiedAgain) {
    ASSERT_EQ(produce("abc"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    ASSERT_EQ(copy(), base::ok());
    ASSERT_EQ(log->truncate_to(1), base::ok());
    acknowledged = {{"a", 1}};
    ASSERT_EQ(produce("de"), base::ok());
    ASSERT_EQ(finish(), base::ok());
    EXPECT_EQ(table(), acknowledged);
}

TEST_F(LogMoveTest, ATruncationDuringACopyIsNoError) {
    ASSERT_EQ(produce("abc"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    ASSERT_EQ(log->truncate_to(1), base::ok());
    ASSERT_TRUE(future->copy(1 << 20).ok());
    EXPECT_FALSE(future->caught_up());
    ASSERT_EQ(finish(), base::ok());
    EXPECT_EQ(table(), (std::map<std::string, int>{{"a", 1}}));
}

TEST_F(LogMoveTest, AShortenedSegmentEndsTheMove) {
    ASSERT_EQ(produce("abc"), base::ok());
    ASSERT_TRUE((*disk->open("a/p/" + segment_name(0), io::Open::existing))->truncate(9).ok());
    EXPECT_TRUE(absl::IsDataLoss(move()));
}

TEST_F(LogMoveTest, RetentionRemovesCopiedSegments) {
    ASSERT_EQ(produce("abcdefghi"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    ASSERT_EQ(copy(), base::ok());
    ASSERT_EQ(log->advance_start(4), base::ok());
    ASSERT_EQ(*log->remove_deleted(log->end(), now), 1u);
    ASSERT_EQ(finish(), base::ok());
    EXPECT_THAT(*disk->list("b/p"), testing::ElementsAre(index_name(4), segment_name(4),
                                                         segment_name(8), "generation-31"));
    EXPECT_EQ(log->maintain(now + config.file_delete_delay_ms), base::ok());
}

TEST_F(LogMoveTest, IndexesThatAreReadFromFilesMoveToo) {
    ASSERT_EQ(produce("abcdefghi"), base::ok());
    ASSERT_EQ(log->close(log->end()), base::ok());
    start();
    ASSERT_TRUE(disk->remove("a/p/" + index_name(4)).ok());
    ASSERT_EQ(move(), base::ok());
    disk->fail(Operation::read, 1, 1000, "a/p");
    for (const base::Offset offset : {2, 6}) {
        const auto read = log->read(offset, log->end(), 1, true);
        ASSERT_TRUE(read.ok()) << read.status();
        EXPECT_EQ(read->next, offset + 1);
    }
}

TEST_F(LogMoveTest, CompactionPausesOnlyWhileThereIsACopy) {
    const auto due = [this] { return log->compaction().find_dirty(log->end(), now).due; };
    ASSERT_EQ(produce("aaaaa"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    EXPECT_FALSE(due());
    future.reset();
    EXPECT_TRUE(due());
    ASSERT_EQ(move(), base::ok());
    EXPECT_TRUE(due());
}

TEST_F(LogMoveTest, TheSwitchWaitsForASync) {
    ASSERT_EQ(append_value("a"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    auto taken = log->take_sync();
    EXPECT_FALSE(*log->move().switch_to(*future));
    log->synced(*taken, taken->run());
    EXPECT_EQ(finish(), base::ok());
}

TEST_F(LogMoveTest, TheSwitchWaitsForAProducerSnapshotAndMovesIt) {
    config.segment_bytes = 1 << 30;
    log->set_config(config);
    for (size_t producer = 0; producer <= max_producers_in_row; ++producer)
        ASSERT_TRUE(append(from_producer(static_cast<int64_t>(producer), 0)).ok());
    ASSERT_EQ(log->roll(now), base::ok());
    ASSERT_EQ(begin(), base::ok());
    EXPECT_FALSE(*log->move().switch_to(*future));
    threads.settle();
    ASSERT_EQ(finish(), base::ok());
    EXPECT_THAT(*disk->list("b/p"), testing::Contains(testing::EndsWith(".producers")));
}

TEST_F(LogMoveTest, AnEmptyLogMoves) {
    ASSERT_EQ(move(), base::ok());
    ASSERT_EQ(produce("a"), base::ok());
    lose_power(1);
    start();
    EXPECT_EQ(copies(), Names{"b/p"});
    EXPECT_EQ(table(), acknowledged);
}

TEST_F(LogMoveTest, AnOlderDirectoryAtTheDestinationIsKept) {
    ASSERT_EQ(produce("a"), base::ok());
    ASSERT_TRUE(disk->make_directories("b/p").ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(move()));
    ASSERT_EQ(future->clean_up(), base::ok());
    EXPECT_EQ(copies(), (Names{"a/p", "b/p"}));
}

TEST_F(LogMoveTest, TheOldCopyIsKeptIfTheNewDiskIsLostRightAfterTheSwitch) {
    ASSERT_EQ(produce("abc"), base::ok());
    ASSERT_EQ(begin(), base::ok());
    ASSERT_EQ(copy(), base::ok());
    ASSERT_TRUE(log->move().switch_to(*future).value());
    log.reset();
    ASSERT_EQ(disk->remove_all(directory(1)), base::ok());
    EXPECT_TRUE(absl::IsDataLoss(recover_move(std::array{place_in(0), place_in(1)})));
    EXPECT_EQ(copies(), Names{"a/p.moving"});
}

}  // namespace
}  // namespace storage
