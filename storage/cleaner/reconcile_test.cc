// A log's transaction rows after its bytes have changed.
#include "storage/cleaner/pass_fixture.h"

namespace storage::cleaner {
namespace {

class ReconcileTest : public PassTest {
  protected:
    using Aborted = std::vector<AbortedTransaction>;

    ReconcileTest() {
        config.cleaning.delete_retention_ms = 0;
        log->set_config(config);
    }
    /// A transaction at offsets 1 and 2, whose marker is at 3, and records up to offset 9.
    void write(bool commit) {
        append({{"a", "1"}});
        for (int i = 0; i < 2; ++i) append({{"a", "2"}}, in_transaction(i));
        end_transaction(commit);
        append({{"b", "1"}}, {.producer_id = {7}, .producer_epoch = 0, .base_sequence = 2});
        for (int i = 0; i < 4; ++i) append({{std::to_string(i), "1"}});
        sync();
    }
    std::unique_ptr<PartitionLog> replica_of_log(int32_t number) {
        auto replica = open_follower(number);
        EXPECT_TRUE(replica->append_replicated(bytes_from(0), 1, now).ok());
        sync_now(*replica);
        return replica;
    }
    /// Replaces the segment that holds the offset.
    static base::Status repair(PartitionLog& log, base::Offset at, const PartitionLog& source) {
        EXPECT_TRUE(log.repair().mark_damaged(*log.repair().closed_segment(at, log.end())));
        ASSIGN_OR_RETURN(auto copy, log.repair().begin_copy(*log.repair().last_damaged()));
        RETURN_IF_ERROR(copy->take(bytes_of(source, copy->next(), source.end())));
        RETURN_IF_ERROR(copy->sync());
        return log.repair().install(std::move(copy));
    }
    static Aborted aborted(const PartitionLog& log) { return *log.aborted(0, log.end()).run(); }
};

TEST_F(ReconcileTest, AbortedRecordsThatARepairBringsBackAreListed) {
    write(false);
    const auto uncompacted = replica_of_log(1);
    clean();
    auto fresh = replica_of_log(2);
    ASSERT_EQ(aborted(*fresh), Aborted{});
    ASSERT_TRUE(repair(*fresh, 1, *uncompacted).ok());
    EXPECT_EQ(aborted(*fresh), (Aborted{{{7}, 1, 3}}));
    fresh.reset();
    EXPECT_EQ(aborted(*open_follower(2)), (Aborted{{{7}, 1, 3}})) << "after a restart";
}

TEST_F(ReconcileTest, ARepairThatRemovesAMarkerDropsItsAbortedRange) {
    write(false);
    const auto other = replica_of_log(1);
    ASSERT_TRUE(cleaner::clean(*other, other->end(), now, map).ok());
    for (int i = 0; i < 2; ++i) clean();
    ASSERT_EQ(aborted(*other), (Aborted{{{7}, 1, 3}}));
    ASSERT_TRUE(repair(*other, 3, *log).ok());
    EXPECT_EQ(aborted(*other), Aborted{});
}

TEST_F(ReconcileTest, AStaleRepairSourceRevivesNoTransaction) {
    write(false);
    const auto away = replica_of_log(1);
    for (int i = 0; i < 2; ++i) clean();
    EXPECT_TRUE(absl::IsDataLoss(repair(*log, 1, *away)));
}

TEST_F(ReconcileTest, ATransactionWhoseMarkerIsGoneStaysEndedAfterATruncation) {
    write(true);
    for (int i = 0; i < 2; ++i) clean();
    ASSERT_EQ(content().find("!commit"), std::string::npos);
    // Segments are not merged here, so the snapshot at offset 2 has the transaction open.
    ASSERT_TRUE(log->truncate_to(3).ok());
    EXPECT_EQ(log->last_stable_offset(log->end()), log->end());
    crash();
    EXPECT_EQ(log->last_stable_offset(log->end()), log->end());
}

TEST_F(ReconcileTest, ThePurgedOffsetOfAnotherReplicaIsKeptUntilATruncation) {
    ASSERT_TRUE(log->compaction().raise_purged(20).ok());
    write(true);
    crash();
    EXPECT_EQ(log->compaction().purged(), 20);
    ASSERT_TRUE(log->begin_epoch(2).ok());
    EXPECT_EQ(log->compaction().purged(), 9) << "a leader's own records follow";
    ASSERT_TRUE(log->truncate_to(5).ok());
    crash();
    EXPECT_EQ(log->compaction().purged(), 5);
}

/// As docs/storage-format.md says.
TEST_F(ReconcileTest, AStoredPurgedOffsetIsRead) {
    append({{"a", "1"}});
    WriteBatch batch;
    batch.put(row_prefix(id) + "purged", std::string("\x01\0\0\0\0\0\0\0\x2a\x04\x84\x18\x0d", 13));
    ASSERT_TRUE(store->write(batch, Store::Durability::synced).ok());
    crash();
    EXPECT_EQ(log->compaction().purged(), 42);
}

}  // namespace
}  // namespace storage::cleaner
