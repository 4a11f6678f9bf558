// Compaction of logs with transactions.
#include "storage/cleaner/pass_fixture.h"

namespace storage::cleaner {
namespace {

using PassTransactionsTest = PassTest;

// KAFKA-13727
TEST_F(PassTransactionsTest, AFullMapWithinASegmentShowsNoAbortedRecord) {
    append({{"a", "1"}, {"b", "1"}, {"c", "1"}}, in_transaction(0));
    append({{"d", "1"}}, in_transaction(3));
    end_transaction(false);
    append({{"e", "1"}, {"f", "1"}, {"g", "1"}});
    append({{"e", "2"}});
    append({{"z", "1"}});
    append({{"z", "2"}});
    KeyMap small(28, {1, 2});
    ASSERT_EQ(small.capacity(), 2u);
    sync();
    const auto first = cleaner::clean(*log, log->end(), now, small);
    ASSERT_TRUE(first.ok());
    EXPECT_EQ(*first, 7) << "within a batch";
    EXPECT_EQ(content(), "4!abort 5:e=1 6:f=1 7:g=1 8:e=2 9:z=1 10:z=2 ");
    for (int i = 0; i < 4; ++i) ASSERT_TRUE(cleaner::clean(*log, log->end(), now, small).ok());
    EXPECT_EQ(content(), "4!abort 6:f=1 7:g=1 8:e=2 9:z=1 10:z=2 ");
}

TEST_F(PassTransactionsTest, AnAbortedBatchThatHoldsTheLogStartIsCleaned) {
    append({{"a", "1"}, {"b", "1"}}, in_transaction(0));
    end_transaction(false);
    for (int i = 0; i < 3; ++i) append({{"c", std::to_string(i)}});
    ASSERT_TRUE(log->advance_start(1).ok());
    clean();
    EXPECT_EQ(content(), "2!abort 4:c=1 5:c=2 ");
}

// KAFKA-8351: the transaction begins in one group of segments, and ends in another.
TEST_F(PassTransactionsTest, RecordsOfSeveralSegmentsOutliveTheirMarker) {
    for (int i = 0; i < 5; ++i) append({{std::to_string(i), "x"}}, in_transaction(i));
    end_transaction(true);
    append({{"y", "1"}});
    append({{"y", "2"}});
    const std::string records = "0:0=x 1:1=x 2:2=x 3:3=x 4:4=x ";
    clean();
    EXPECT_EQ(content(), records + "5!commit 6:y=1 7:y=2 ");
    for (int i = 1; i < 3; ++i) clean(now + i * 2 * config.cleaning.delete_retention_ms);
    EXPECT_EQ(content(), records + "6:y=1 7:y=2 ");
    auto follower = open_follower();
    ASSERT_TRUE(follower->append_replicated(bytes_from(0), 1, now).ok());
    EXPECT_EQ(follower->last_stable_offset(8), 8);
}

/// One replica has removed a whole transaction, including its marker, while another still has its
/// record. A new replica that copies the record and then continues from the first replica must not
/// wait for the marker.
TEST_F(PassTransactionsTest, AReplicaMayCopyEachPartOfATransactionFromAnother) {
    append({{"a", "1"}}, in_transaction(0));
    end_transaction(true);
    for (int i = 0; i < 3; ++i) append({{"b", std::to_string(i)}});
    auto other = open_follower(1);
    ASSERT_TRUE(other->append_replicated(bytes_from(0), 1, now).ok());
    if (auto taken = other->take_sync()) other->synced(*taken, taken->run());
    ASSERT_TRUE(cleaner::clean(*other, 5, now, map).ok());
    const int64_t day = config.cleaning.delete_retention_ms;
    clean();
    clean(now + day);
    for (int i = 2; i < 5; ++i) append({{"a", std::to_string(i)}});
    ASSERT_TRUE(log->maintain(now + 2 * day).ok());  // the producer is forgotten
    clean(now + 2 * day);
    clean(now + 2 * day);
    ASSERT_TRUE(content().starts_with("4:b=2")) << content();

    auto fresh = open_follower(2);
    ASSERT_TRUE(fresh->append_replicated(bytes_of(*other, 0, 1), 1, now).ok());
    ASSERT_EQ(fresh->end(), 1);
    ASSERT_TRUE(fresh->append_replicated(bytes_from(1), 1, now).ok());
    ASSERT_EQ(fresh->end(), log->end());
    EXPECT_EQ(fresh->last_stable_offset(fresh->end()), fresh->end());
}

// Redpanda 16295: the replica has the records, but not yet the outcome of their transaction.
TEST_F(PassTransactionsTest, AReplicaLearnsOfAnAbortThatWasCompactedMeanwhile) {
    append({{"a", "1"}}, in_transaction(0));
    end_transaction(false);
    for (int i = 0; i < 3; ++i) append({{"b", std::to_string(i)}});
    auto behind = open_follower();
    ASSERT_TRUE(behind->append_replicated(bytes_of(*log, 0, 1), 1, now).ok());
    sync();
    for (int i = 0; i < 3; ++i) {
        const base::TimestampMs at = now + i * config.cleaning.delete_retention_ms;
        ASSERT_TRUE(log->compaction().settle(0, at).ok()) << "it has compacted nothing";
        ASSERT_TRUE(cleaner::clean(*log, log->end(), at, map).ok());
    }
    ASSERT_TRUE(behind->append_replicated(bytes_from(1), 1, now).ok());
    EXPECT_EQ(behind->last_stable_offset(5), 5);
    EXPECT_EQ((*behind->aborted(0, 5).run()).size(), 1u);
}

// KAFKA-6854: more consecutive aborted batches than one read holds.
TEST_F(PassTransactionsTest, ManyConsecutiveAbortedBatchesAreRemoved) {
    config.segment_bytes = 4 << 20;
    log->set_config(config);
    append({{"a", "1"}});
    for (int i = 0; i < 100; ++i) append({{"a", std::string(10'000, 'x')}}, in_transaction(i));
    end_transaction(false);
    config.segment_bytes = 160;
    log->set_config(config);
    for (const char* value : {"1", "2"}) append({{"b", value}});
    ASSERT_GT(log->size_bytes(), 1'000'000u);
    clean();
    EXPECT_LT(log->size_bytes(), 1'000u);
    EXPECT_EQ(content(), "0:a=1 101!abort 102:b=1 103:b=2 ");
}

TEST_F(PassTransactionsTest, ATransactionWithoutAnEndIsNotCleaned) {
    append({{"a", "1"}});
    append({{"a", "2"}}, in_transaction(0));
    append({{"a", "3"}});
    append({{"a", "4"}});
    append({{"a", "5"}});
    sync();
    const auto end = cleaner::clean(*log, log->end(), now, map);
    ASSERT_TRUE(end.ok());
    EXPECT_EQ(*end, 0);
    EXPECT_EQ(content(), "0:a=1 1:a=2 2:a=3 3:a=4 4:a=5 ");
}

/// Later records, in the marker's epoch or a newer one, may still be truncated.
TEST_F(PassTransactionsTest, AFencingMarkerStaysUntilCommittedRecordsCarryItsEpoch) {
    append({{"a", "1"}}, in_transaction(0));
    const kafka::TransactionMarker marker{
        .producer = {7}, .producer_epoch = 1, .coordinator_epoch = 0, .committed = true};
    ASSERT_TRUE(log->append_marker(marker, 2, epoch, now).ok());
    for (int i = 2; i < 5; ++i) append({{"a", std::to_string(i)}});
    const base::TimestampMs settled_at = now + config.cleaning.delete_retention_ms;
    clean();
    clean();
    clean(settled_at);
    const base::Offset committed = log->end();
    for (const int16_t producer_epoch : {1, 2}) {
        append({{"a", "5"}},
               {.producer_id = {7}, .producer_epoch = producer_epoch, .base_sequence = 0});
        ASSERT_TRUE(cleaner::clean(*log, committed, settled_at, map).ok());
        ASSERT_TRUE(log->truncate_to(committed).ok());
        EXPECT_EQ(content(), "1!commit 3:a=3 4:a=4 ");
    }
    append({{"a", "5"}}, {.producer_id = {7}, .producer_epoch = 1, .base_sequence = 0});
    clean(settled_at);
    EXPECT_EQ(content(), "3:a=3 4:a=4 5:a=5 ");
}

/// With write.caching the high watermark is ahead of the disk, so the marker may be lost.
TEST_F(PassTransactionsTest, AMarkerThatIsNotOnDiskYetDecidesNothing) {
    append({{"a", "1"}});
    append({{"a", "2"}}, in_transaction(0));
    append({{"b", "1"}});
    sync();
    end_transaction(true);
    const auto end = cleaner::clean(*log, log->end(), now, map);
    ASSERT_TRUE(end.ok());
    EXPECT_EQ(*end, 0);
    EXPECT_EQ(content(), "0:a=1 1:a=2 2:b=1 3!commit ");
}

/// After a listed transaction, consumers skip all of the producer's records until they see its
/// marker, so the listing must not outlive the marker.
TEST_F(PassTransactionsTest, AnAbortedTransactionIsListedWhileItsMarkerExists) {
    append({{"a", "1"}}, in_transaction(0));
    end_transaction(false);
    append({{"a", "2"}}, in_transaction(1));
    end_transaction(true);
    for (int i = 0; i < 3; ++i) append({{"b", std::to_string(i)}});
    const auto listed = [&] { return (*log->aborted(0, log->end()).run()).size(); };
    const int64_t day = config.cleaning.delete_retention_ms;
    clean();
    EXPECT_EQ(content(), "1!abort 2:a=2 3!commit 5:b=1 6:b=2 ");
    EXPECT_EQ(listed(), 1u);
    sync();
    for (int i = 0; i < 3; ++i)
        ASSERT_TRUE(cleaner::clean(*log, log->end(), now + i * day, map).ok());
    EXPECT_EQ(listed(), 1u);
    EXPECT_TRUE(content().starts_with("1!abort")) << "another replica has the records yet";
    clean(now + 7 * day);
    clean(now + 9 * day);
    EXPECT_EQ(content(), "2:a=2 5:b=1 6:b=2 ");
    EXPECT_EQ(listed(), 0u);
    crash();
    EXPECT_EQ(listed(), 0u);
}

}  // namespace
}  // namespace storage::cleaner
