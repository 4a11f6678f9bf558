#include "services/share/partition/share_partition.h"

#include <gmock/gmock.h>

#include "services/share/partition/fixture.h"

namespace share {
namespace {

using kafka::ErrorCode;
using testing::ElementsAre;
using testing::IsEmpty;

TEST_F(SharePartitionTest, CompletesTheLastBatchUnlessTheRecordLimitIsStrict) {
    EXPECT_EQ(acquire("a", 15), "0-19x1");
    EXPECT_EQ(acquire("b", 15, true), "20-34x1");
    EXPECT_EQ(acquire("c", 1), "35-39x1");
    EXPECT_EQ(acquire("d", 500), "40-99x1");
    EXPECT_EQ(acquire("e"), "");
    EXPECT_EQ(take_write().id, kNoWrite);
}

TEST_F(SharePartitionTest, SplitsAcquiredRangesAtBatchBoundariesByBatchSize) {
    EXPECT_EQ(acquire("a", 50, false, 15), "0-19x1 20-39x1 40-49x1");
    EXPECT_EQ(acquire("b", 50, true, 15), "50-99x1");
}

TEST_F(SharePartitionTest, AcknowledgementsTakeEffectOnlyOnceWritten) {
    acquire("a");
    ASSERT_EQ(send("a", {{0, 3, accept}, {4, 5, release}, {6, 6, reject}, {7, 7, gap}}),
              ErrorCode::none);
    const StateWrite write = take_write();
    EXPECT_EQ(write.start_offset, 4);
    EXPECT_EQ(write.delivery_complete_count, 2);
    EXPECT_THAT(write.batches, ElementsAre(StateBatch{4, 5, DeliveryState::available, 1},
                                           StateBatch{6, 7, DeliveryState::archived, 1}));
    EXPECT_EQ(partition.start_offset(), 0);
    EXPECT_EQ(acquire("b"), "10-19x1");
    partition.write_done(write.id, true, now);
    EXPECT_EQ(partition.start_offset(), 4);
    EXPECT_EQ(acquire("b", 2), "4-5x2");
    EXPECT_EQ(partition.take_counts(),
              (DeliveryCounts{
                  .acquired = 22, .redelivered = 2, .accepted = 4, .released = 2, .rejected = 1}));
}

TEST_F(SharePartitionTest, AFailedWriteLeavesTheRecordsWithTheirMember) {
    acquire("a");
    ASSERT_EQ(send("a", {{0, 9, accept}}), ErrorCode::none);
    EXPECT_EQ(send("a", {{0, 9, release}}), ErrorCode::invalid_record_state);
    complete_writes(false);
    EXPECT_EQ(partition.start_offset(), 0);
    acknowledge("a", {0, 9, accept});
    EXPECT_EQ(partition.start_offset(), 10);
}

TEST_F(SharePartitionTest, OneInvalidAcknowledgementRejectsAll) {
    EXPECT_EQ(send("a", {{0, 0, accept}}), ErrorCode::invalid_record_state);
    acquire("a");
    acquire("b");
    EXPECT_EQ(send("a", {{0, 4, accept}, {9, 10, accept}}), ErrorCode::invalid_record_state);
    EXPECT_EQ(send("b", {{10, 20, accept}}), ErrorCode::invalid_request);
    EXPECT_EQ(take_write().id, kNoWrite);
}

TEST_F(SharePartitionTest, AWriteDoesNotCountOnAnotherThatMayFail) {
    acquire("a");
    acquire("b");
    send("a", {{0, 9, accept}});
    const StateWrite first = take_write();
    send("b", {{10, 19, accept}});
    const StateWrite second = take_write();
    EXPECT_EQ(second.start_offset, 0);
    EXPECT_THAT(second.batches, ElementsAre(StateBatch{10, 19, DeliveryState::acknowledged, 1}));
    partition.write_done(second.id, true, now);
    partition.write_done(first.id, true, now);
    pass(1000);
    EXPECT_EQ(last_write.start_offset, 20) << "a checkpoint";
    EXPECT_TRUE(partition.idle());
}

TEST_F(SharePartitionTest, CombinesChangesWhileTooManyWritesAreInFlight) {
    acquire("a");
    std::vector<WriteId> writes;
    for (base::Offset offset = 1; offset < 10; ++offset) {
        send("a", {{offset, offset, accept}});
        if (const auto write = partition.take_write(now)) writes.push_back(write->id);
    }
    ASSERT_EQ(writes.size(), SharePartition::max_writes_in_flight);
    partition.write_done(writes.back(), true, now);
    EXPECT_THAT(take_write().batches,
                ElementsAre(StateBatch{5, 9, DeliveryState::acknowledged, 1}));
}

TEST_F(SharePartitionTest, TheLockLimitCountsFromTheFirstUnacknowledgedRecord) {
    settings.max_record_locks = 25;
    load();
    EXPECT_EQ(acquire("a", 500, true), "0-24x1");
    acknowledge("a", {1, 24, accept});
    EXPECT_EQ(partition.next_offset(now), std::nullopt);
    EXPECT_EQ(acquire("b"), "");
    send("a", {{0, 0, accept}});
    EXPECT_EQ(acquire("b", 500), "25-49x1") << "while the acknowledgement is being written";
}

TEST_F(SharePartitionTest, ALockExpiresUnlessItIsRenewed) {
    acquire("a");
    pass(29'999);
    acknowledge("a", {0, 4, renew});
    EXPECT_EQ(last_write.id, kNoWrite);
    pass(1);
    EXPECT_EQ(acquire("b", 5), "5-9x2");
    EXPECT_EQ(send("a", {{5, 9, accept}}), ErrorCode::invalid_record_state);
    EXPECT_EQ(partition.take_counts().expired, 5);
    settings.renew_enabled = false;
    partition.set_settings(settings);
    EXPECT_EQ(send("a", {{0, 4, renew}}), ErrorCode::invalid_record_state);
    EXPECT_EQ(send("a", {{0, 4, accept}}), ErrorCode::none);
}

TEST_F(SharePartitionTest, TheEndOfASessionReleasesItsRecordsEvenIfAWriteFails) {
    acquire("a");
    acquire("b");
    partition.release_member("a", now);
    complete_writes(false);
    pass(100);
    EXPECT_EQ(acquire("c", 20), "0-9x2 20-29x1");
}

TEST_F(SharePartitionTest, DeliversFewerRecordsNearTheLimit) {
    for (const char* expected : {"0-19x1", "0-19x2", "0-19x3", "0-9x4", "0-0x5"}) {
        EXPECT_EQ(acquire("a", 20), expected);
        partition.release_member("a", now);
        complete_writes();
    }
    EXPECT_EQ(partition.start_offset(), 1);
    EXPECT_EQ(acquire("a", 20), "1-1x5");
}

TEST_F(SharePartitionTest, ALoweredLimitArchivesRecordsThatHaveReachedIt) {
    load(0, {{0, 4, DeliveryState::available, 2}});
    settings.delivery_count_limit = 2;
    partition.set_settings(settings);
    EXPECT_EQ(acquire("a", 5), "5-9x1");
    pass(0);
    EXPECT_EQ(partition.start_offset(), 5);
}

TEST_F(SharePartitionTest, SkipsBatchesThatAreNotDeliverable) {
    skipped_batches = {0, 20};
    EXPECT_EQ(acquire("a", 20), "10-19x1 30-39x1");
    EXPECT_EQ(partition.start_offset(), 10);
    EXPECT_EQ(partition.delivery_complete_count(), 10);
    acknowledge("a", {10, 19, release});
    skipped_batches.insert(10);  // compacted meanwhile
    EXPECT_EQ(acquire("b"), "40-49x1");
    EXPECT_EQ(partition.start_offset(), 30);
}

TEST_F(SharePartitionTest, StoresTheResetOffsetBeforeItDeliversAnything) {
    load(kNoStartOffset);
    complete_writes(false);
    EXPECT_EQ(acquire("a"), "");
    EXPECT_EQ(partition.next_offset(now), std::nullopt);
    pass(1000);
    EXPECT_EQ(last_write.start_offset, 40);
    EXPECT_EQ(acquire("a"), "40-49x1");
}

TEST_F(SharePartitionTest, TheBackoffDoublesUpToItsMaximum) {
    settings.redelivery_backoff_ms = 1000;
    settings.redelivery_backoff_max_ms = 3000;
    log_end = 1;
    load();
    acquire("a", 1, true);
    for (const base::InstantMs backoff : {1000, 2000, 3000, 3000}) {
        acknowledge("a", {0, 0, release});
        EXPECT_EQ(partition.next_deadline(), now + backoff);
        pass(backoff - 1);
        EXPECT_EQ(acquire("a", 1, true), "");
        pass(1);
        EXPECT_NE(acquire("a", 1, true), "");
    }
}

TEST_F(SharePartitionTest, ARecordInItsBackoffHoldsUpNoOthers) {
    settings.redelivery_backoff_ms = 1000;
    settings.max_record_locks = 20;
    load(0, {{0, 0, DeliveryState::available, 1}, {1, 9, DeliveryState::acknowledged, 1}});
    for (base::Offset first = 10; first < log_end; first += 10) {
        ASSERT_EQ(acquire("a"), text_of({{first, first + 9, 1}}));
        acknowledge("a", {first, first + 9, accept});
    }
    EXPECT_EQ(partition.records().range_count(), 2);
    EXPECT_EQ(last_write.delivery_complete_count, 99);
    pass(1000);
    EXPECT_EQ(acquire("a"), "0-0x2");
}

TEST_F(SharePartitionTest, RangesBehindARecordInItsBackoffAreBounded) {
    settings.redelivery_backoff_ms = 1000;
    settings.max_record_locks = 5;
    load(0, {{0, 0, DeliveryState::available, 1}});
    for (base::Offset offset = 1; !acquire("a", 1, true).empty(); ++offset)
        acknowledge("a", {offset, offset, offset % 2 == 0 ? accept : reject});
    EXPECT_EQ(partition.records().range_count(), 10);
}

TEST_F(SharePartitionTest, ArchivesARecordOnlyAfterItsDeadLetter) {
    settings.dead_letter_topic = "dlq.orders";
    load();
    acquire("a");
    send("a", {{0, 9, reject}});
    EXPECT_THAT(partition.take_dead_letters(now), IsEmpty());
    complete_writes();
    EXPECT_THAT(partition.take_dead_letters(now), ElementsAre(DeadLetters{0, 9, 1, true}));
    partition.dead_letters_done(4, now);
    complete_writes(false);
    EXPECT_THAT(partition.take_dead_letters(now), ElementsAre(DeadLetters{4, 9, 1, true}));
    partition.dead_letters_done(0, now);
    EXPECT_THAT(partition.take_dead_letters(now), IsEmpty()) << "it backs off";
    pass(100);
    EXPECT_EQ(partition.start_offset(), 4);
    EXPECT_THAT(partition.take_dead_letters(now), ElementsAre(DeadLetters{4, 9, 1, true}));
}

TEST_F(SharePartitionTest, DeletedRecordsStillGetTheirDeadLetters) {
    settings.dead_letter_topic = "dlq.orders";
    settings.max_record_locks = 20;
    load();
    acquire("a");
    acknowledge("a", {0, 1, reject});
    partition.advance_log_start(50);
    EXPECT_EQ(acquire("b"), "50-59x1") << "deleted records don't count towards the lock limit";
    acknowledge("a", {2, 4, reject});
    acknowledge("a", {5, 9, release});
    EXPECT_EQ(partition.next_offset(now), 60) << "the released records are gone";
    EXPECT_THAT(partition.take_dead_letters(now), ElementsAre(DeadLetters{0, 4, 1, true}));
    EXPECT_EQ(partition.start_offset(), 0);
    partition.dead_letters_done(5, now);
    complete_writes();
    EXPECT_EQ(last_write.start_offset, 50);
}

TEST_F(SharePartitionTest, ARejectionThatIsTooLateForItsDeadLetterFails) {
    settings.dead_letter_topic = "dlq.orders";
    load();
    acquire("a");
    partition.advance_log_start(10);
    pass(30'000);
    EXPECT_EQ(partition.start_offset(), 10);
    EXPECT_EQ(send("a", {{0, 9, reject}}), ErrorCode::invalid_record_state);
    EXPECT_EQ(send("a", {{0, 9, accept}}), ErrorCode::none);
}

TEST_F(SharePartitionTest, RemovingTheDeadLetterTopicArchivesWaitingRecords) {
    load(0, {{0, 4, DeliveryState::archiving, 1}});
    EXPECT_THAT(partition.take_dead_letters(now), IsEmpty());
    pass(0);
    EXPECT_EQ(partition.start_offset(), 5);
}

}  // namespace
}  // namespace share
