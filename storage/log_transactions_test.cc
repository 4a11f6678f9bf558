// A log with transactions: what read_committed consumers may see, across restarts, truncation and
// retention.
#include "storage/checkpoint.h"
#include "storage/log_fixture.h"

namespace storage {
namespace {

class LogTransactionsTest : public LogTest {
  protected:
    void write(int64_t producer, int32_t sequence, int16_t epoch = 0) {
        ASSERT_TRUE(append(batch(now, 1,
                                 {.producer_id = {producer},
                                  .producer_epoch = epoch,
                                  .base_sequence = sequence,
                                  .transactional = true}))
                        .ok());
    }
    kafka::ErrorCode end(int64_t producer, bool committed, int16_t epoch = 0,
                         int32_t coordinator = 1, int16_t version = 1) {
        const auto done =
            log->append_marker({{producer}, epoch, coordinator, committed}, version, 1, now);
        return done.ok() ? kafka::ErrorCode::none : done.error().code;
    }
    void commit(int64_t producer) { ASSERT_EQ(end(producer, true), kafka::ErrorCode::none); }
    void abort(int64_t producer) { ASSERT_EQ(end(producer, false), kafka::ErrorCode::none); }
    std::vector<AbortedTransaction> aborted(base::Offset from, base::Offset to) const {
        auto found = log->aborted(from, to).run();
        EXPECT_TRUE(found.ok()) << found.status();
        return found.ok() ? *std::move(found) : std::vector<AbortedTransaction>{};
    }
    void commit_many(int count) {
        for (int i = 0; i < count; ++i) {
            write(7, i);
            commit(7);
        }
    }
    /// The offsets of the stored snapshots that hold markers.
    std::vector<base::Offset> snapshots_with_markers() const {
        std::vector<base::Offset> out;
        const auto visit = [&](std::string_view key, std::string_view row) {
            if (!ProducerSnapshot::parse(row).value().ended.unreplicated.entries().empty())
                out.push_back(parse_snapshot_key(id, key).value_or(-1));
            return true;
        };
        EXPECT_TRUE(store->scan(snapshot_prefix(id), visit).ok());
        return out;
    }
    using Offsets = std::vector<base::Offset>;
    using Found = std::vector<AbortedTransaction>;
};

TEST_F(LogTransactionsTest, AnOpenTransactionHoldsBackTheLastStableOffset) {
    open();
    append_many(2);
    EXPECT_EQ(log->last_stable_offset(1), 1) << "without transactions it is the high watermark";
    write(7, 0);
    append_many(2);
    write(8, 0);
    EXPECT_EQ(log->last_stable_offset(2), 2);
    EXPECT_EQ(log->last_stable_offset(6), 2);
    commit(7);
    EXPECT_EQ(log->last_stable_offset(6), 2) << "the marker is not replicated";
    EXPECT_EQ(log->last_stable_offset(7), 5) << "producer 8 goes on";
    abort(8);
    EXPECT_EQ(log->last_stable_offset(8), 8);
    EXPECT_EQ(aborted(0, 8), (Found{{{8}, 5, 7}}));
}

TEST_F(LogTransactionsTest, MarkersAreFenced) {
    open();
    write(7, 0, 2);
    EXPECT_EQ(end(7, true, 1), kafka::ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(end(7, true, 2, 5, 2), kafka::ErrorCode::invalid_producer_epoch);
    EXPECT_EQ(end(7, true, 3, 5, 2), kafka::ErrorCode::none);
    EXPECT_EQ(end(7, true, 3, 4, 2), kafka::ErrorCode::transaction_coordinator_fenced);
    EXPECT_EQ(end(7, true, 3, 5, 2), kafka::ErrorCode::none) << "sent once more";
    EXPECT_EQ(log->end(), 3);
    EXPECT_EQ(log->append_marker({{7}, 3, 5, true}, 2, 0, now).error().code,
              kafka::ErrorCode::fenced_leader_epoch);
}

TEST_F(LogTransactionsTest, AMarkerWithoutRecordsAbortsNothing) {
    open();
    append_many(1);
    abort(7);
    EXPECT_EQ(log->last_stable_offset(2), 2);
    EXPECT_EQ(aborted(0, 2), Found{});
}

TEST_F(LogTransactionsTest, FollowersDeriveTransactionStateFromTheRecords) {
    open();
    write(7, 0);
    write(8, 0);
    abort(7);
    const auto sent = log->read(0, 3, 1 << 20, true);
    ASSERT_TRUE(sent.ok());
    base::Bytes bytes(sent->bytes);
    ASSERT_EQ(sent->slices.size(), 1u);
    ASSERT_TRUE(sent->slices[0].file->read_at(0, bytes).ok());
    const std::string state = log->producers().serialize();
    log.reset();
    ASSERT_TRUE(destroy_log(place()).ok());
    open();
    ASSERT_TRUE(log->append_replicated(bytes, 1, now).ok());
    EXPECT_EQ(log->producers().serialize(), state);
    EXPECT_EQ(log->last_stable_offset(3), 1);
    EXPECT_EQ(aborted(0, 3), (Found{{{7}, 0, 2}}));
}

/// Recovery of producers and aborted transactions reads only what follows the newest snapshot.
TEST_F(LogTransactionsTest, ARestartRestoresTransactionsWithoutReadingTheLog) {
    config.segment_bytes = 1 << 20;
    open();
    for (int i = 0; i < 1000; ++i) {
        write(7, i);
        abort(7);
    }
    write(8, 0);
    write(9, 0);
    commit(9);
    for (const bool closed : {false, true}) {
        if (closed) {
            ASSERT_TRUE(log->close(2001).ok());
        }
        crash();
        const auto before = disk->count(io::MemoryDisk::Operation::read);
        open();
        if (closed) {
            EXPECT_LT(disk->count(io::MemoryDisk::Operation::read) - before, 20u);
        }
        EXPECT_EQ(log->last_stable_offset(2003), 2000);
        EXPECT_EQ(aborted(0, 2003).size(), 1000u);
        EXPECT_EQ(aborted(1000, 1002), (Found{{{7}, 1000, 1001}}));
        commit(8);
        EXPECT_EQ(log->last_stable_offset(2001), 2000);
        ASSERT_TRUE(log->truncate_to(2003).ok());
    }
    commit(8);
    EXPECT_EQ(log->last_stable_offset(2002), 2000) << "the marker of 9 is at 2002";
    EXPECT_EQ(log->last_stable_offset(2003), 2000) << "that of 8 at 2003";
    EXPECT_EQ(log->last_stable_offset(2004), 2004);
}

TEST_F(LogTransactionsTest, SnapshotsDropMarkersThatAreReplicatedAndSynced) {
    open();
    commit_many(7);
    ASSERT_TRUE(log->checkpoint(9).ok());
    EXPECT_EQ(snapshots_with_markers(), (Offsets{5, 10})) << "nothing is synced";
    sync();
    ASSERT_TRUE(log->checkpoint(9).ok());
    EXPECT_EQ(snapshots_with_markers(), Offsets{10}) << "the marker at 9 is not replicated";
    ASSERT_TRUE(log->checkpoint(10).ok());
    EXPECT_EQ(snapshots_with_markers(), Offsets{});

    ASSERT_TRUE(log->truncate_to(5).ok());
    EXPECT_EQ(log->last_stable_offset(5), 4) << "the snapshot keeps its open transaction";
}

TEST_F(LogTransactionsTest, SnapshotsFromBeforeARestartDropTheirMarkersInSteps) {
    open();
    commit_many(30);
    crash();
    open();
    ASSERT_TRUE(log->checkpoint(59).ok());
    EXPECT_GT(snapshots_with_markers().size(), 1u);
    EXPECT_EQ(log->last_stable_offset(59), 58);
    ASSERT_TRUE(log->checkpoint(60).ok());
    EXPECT_EQ(snapshots_with_markers(), Offsets{});
}

TEST_F(LogTransactionsTest, TruncatingAMarkerReopensItsTransaction) {
    open();
    write(7, 0);
    abort(7);
    write(7, 1);
    append_many(4);  // rolls, which stores the aborted transactions
    abort(7);
    append_many(4);
    EXPECT_EQ(aborted(0, 12), (Found{{{7}, 0, 1}, {{7}, 2, 7}}));
    ASSERT_TRUE(log->truncate_to(7).ok());
    EXPECT_EQ(aborted(0, 7), (Found{{{7}, 0, 1}}));
    EXPECT_EQ(log->last_stable_offset(7), 2);
    commit(7);
    EXPECT_EQ(log->last_stable_offset(8), 8);
    append_many(8);
    crash();
    open();
    EXPECT_EQ(aborted(0, 16), (Found{{{7}, 0, 1}}));
}

TEST_F(LogTransactionsTest, TheStartOfAnOpenTransactionMayBeDeleted) {
    open();
    write(7, 0);
    append_many(9);
    ASSERT_TRUE(log->advance_start(6).ok());
    EXPECT_EQ(log->last_stable_offset(10), 6);
    ASSERT_TRUE(log->remove_deleted(10, now).ok());
    ASSERT_FALSE(has(segment_name(0)));
    crash();
    open();
    EXPECT_EQ(log->last_stable_offset(10), 6);
    abort(7);
    EXPECT_EQ(aborted(6, 11), (Found{{{7}, 0, 10}}));
}

TEST_F(LogTransactionsTest, AMarkerThatIsLostBelowTheLogStartLeavesNoTransactionOpen) {
    open();
    write(7, 0);
    sync();
    const uint64_t synced_bytes = log->size_bytes();
    commit(7);
    ASSERT_TRUE(log->advance_start(2).ok());
    log.reset();
    // A power loss may leave the file like this.
    ASSERT_TRUE((*disk->open(path(0), io::Open::existing))->truncate(synced_bytes).ok());
    open();
    ASSERT_EQ(log->end(), 2);
    append_many(3);
    EXPECT_EQ(log->last_stable_offset(5), 5);
    EXPECT_TRUE(log->producers().states().contains({7}));
}

TEST_F(LogTransactionsTest, RetentionRemovesAbortedTransactionsWithTheirRecords) {
    const auto rows = [&] {
        size_t count = 0;
        EXPECT_TRUE(store
                        ->scan(row_prefix(id) + "aborted/",
                               [&](std::string_view, std::string_view) { return ++count > 0; })
                        .ok());
        return count;
    };
    open();
    for (int i = 0; i < 20; ++i) {
        write(7, i);
        abort(7);
    }
    const size_t before = rows();
    ASSERT_GT(before, 5u);
    ASSERT_TRUE(log->advance_start(30).ok());
    ASSERT_TRUE(log->remove_deleted(40, now).ok());
    EXPECT_LT(rows(), before - 3);
    EXPECT_EQ(aborted(30, 40).size(), 5u);
    ASSERT_TRUE(log->restart_at(100).ok());
    EXPECT_EQ(rows(), 0u);
    EXPECT_EQ(aborted(100, 200), Found{});
}

/// A node can be downgraded to 0.1.0 as long as no transaction was written.
TEST_F(LogTransactionsTest, WithoutTransactionsNothingIsStoredThatTheFirstReleaseLacks) {
    open();
    for (int i = 0; i < 9; ++i) ASSERT_TRUE(append(from_producer(7, i)).ok());
    ASSERT_TRUE(log->close(9).ok());
    ASSERT_TRUE(store
                    ->scan(row_prefix(id),
                           [&](std::string_view key, std::string_view value) {
                               EXPECT_EQ(value[0], 1) << key;
                               EXPECT_TRUE(key == checkpoint_key(id) ||
                                           parse_snapshot_key(id, key));
                               return true;
                           })
                    .ok());
}

TEST_F(LogTransactionsTest, ADamagedMarkerIsDetected) {
    open();
    write(7, 0);
    commit(7);
    sync();
    ASSERT_TRUE(log->checkpoint(2).ok());
    crash();
    disk->flip_bit(path(0), batch_bytes + 61 + 8, 0);  // a commit becomes an abort
    const auto opened = try_open();
    EXPECT_TRUE(absl::IsDataLoss(opened.status())) << opened.status();
}

}  // namespace
}  // namespace storage
