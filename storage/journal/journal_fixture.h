#pragma once
#include <memory>

#include "storage/journal/testing.h"
#include "storage/log_fixture.h"
#include "storage/lost_records.h"

namespace storage {

/// A log whose syncs go to a journal.
class JournalTest : public LogTest {
  protected:
    static constexpr uint64_t side_bytes = 8 * journal::block_bytes;

    JournalTest() { config.segment_bytes = 1 << 20; }
    ~JournalTest() override { log.reset(); }  // the journal outlives it

    /// Starts over with an empty disk and store.
    void use_new_disk(uint64_t seed) {
        log.reset();
        disk = std::make_unique<io::MemoryDisk>(seed);
        store = std::make_unique<MemoryStore>();
        ASSERT_TRUE(disk->make_directories("data").ok() && disk->sync_directory("/").ok());
    }
    Journal::Place journal_place() {
        const auto directory_of = [](const auto&) { return std::string("data/topic-0"); };
        Journal::Place out{"data", {disk.get(), store.get(), directory_of}, ++writer_id_};
        out.was_used = was_used;
        out.on_loss = [this](const auto&) { return mark_incomplete(*store, {&id, 1}); };
        return out;
    }
    void start() {
        log.reset();
        auto opened = open_prepared(journal_place(), 2 * side_bytes);
        ASSERT_TRUE(opened.ok()) << opened.status();
        journal = *std::move(opened);
        open_log();
    }
    base::Result<std::unique_ptr<Log>> try_open_log() {
        Log::Place at = place();
        at.journal = journal.get();
        return Log::open(at, config, now);
    }
    void open_log() {
        auto opened = try_open_log();
        ASSERT_TRUE(opened.ok()) << opened.status();
        log = *std::move(opened);
    }
    /// The first sync of a log bypasses the journal: it covers the file, directory and row.
    void start_with_a_synced_record() {
        start();
        append_many(1);
        share_sync();
        ASSERT_EQ(log->synced(), 1);
    }
    /// Returns whether the journal accepted the sync.
    bool share_sync() {
        auto taken = log->take_sync();
        if (!taken) return false;
        const bool shared = journal->accepts(*taken);
        const auto outcome = shared ? journal->run({&*taken, 1}) : taken->run();
        EXPECT_TRUE(outcome.ok()) << outcome;
        log->synced(*taken, outcome);
        return shared;
    }
    uint64_t syncs() { return disk->count(io::MemoryDisk::Operation::sync); }
    void restart_after_power_loss(uint64_t seed) {
        lose_power(seed);
        start();
    }

    std::unique_ptr<Journal> journal;
    bool was_used = false;  // see Journal::Place

  private:
    uint64_t writer_id_ = 0;
};

}  // namespace storage
