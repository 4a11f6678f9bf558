// Bugs that Apache Kafka's share partitions have had. KAFKA-20505 is in leader/leaders_test.cc.
#include <gmock/gmock.h>

#include "services/share/partition/fixture.h"

namespace share {
namespace {

using KnownShareBugs = SharePartitionTest;

// KAFKA-19954
TEST_F(KnownShareBugs, AStartOffsetInsideABatchGivesNoRecordToTwoMembers) {
    load(3, {{5, 6, DeliveryState::acknowledged, 1}, {12, 13, DeliveryState::available, 1}});
    EXPECT_EQ(acquire("a", 1), "3-4x1 7-9x1");
    acknowledge("a", {3, 4, accept});
    EXPECT_EQ(partition.start_offset(), 7);
    EXPECT_EQ(acquire("b", 1), "10-11x1 12-13x2 14-19x1");
    partition.advance_log_start(8);
    EXPECT_EQ(acquire("c", 1), "20-29x1");
}

// KAFKA-19859
TEST_F(KnownShareBugs, AnOldAcknowledgementDoesNotLowerTheStartOffset) {
    acquire("a");
    acquire("b");
    send("a", {{0, 9, accept}});
    const StateWrite write = take_write();
    partition.advance_log_start(15);
    partition.write_done(write.id, true, now);
    acknowledge("a", {0, 9, release});
    EXPECT_EQ(partition.start_offset(), 15);
    acknowledge("b", {10, 19, release});
    EXPECT_EQ(last_write.start_offset, 15);
    EXPECT_EQ(acquire("c", 5), "15-19x2");
}

// KAFKA-19476
TEST_F(KnownShareBugs, ALockThatExpiresDuringAWriteEndsInExactlyOneWay) {
    for (const bool succeeds : {true, false}) {
        load();
        acquire("a");
        send("a", {{0, 9, accept}});
        const StateWrite write = take_write();
        now += 40'000;
        partition.tick(now);
        EXPECT_EQ(take_write().id, kNoWrite);
        partition.write_done(write.id, succeeds, now);
        pass(1000);
        EXPECT_EQ(acquire("b"), succeeds ? "10-19x1" : "0-9x2");
    }
}

// KAFKA-19808
TEST_F(KnownShareBugs, ARecordAcquiredAtTheLockLimitHasATimer) {
    settings.max_record_locks = 20;
    load();
    acquire("a", 20);
    acknowledge("a", {15, 15, release});
    pass(10'000);
    EXPECT_EQ(acquire("b", 500), "15-15x2");
    acknowledge("a", {1, 14, accept});
    pass(30'000);
    EXPECT_EQ(acquire("c", 500), "0-0x2 15-15x3 16-19x2");
}

// KAFKA-19972
TEST_F(KnownShareBugs, ARecordThatKillsItsConsumersIsArchivedAtTheLimit) {
    for (int16_t count = 1; count <= 5; ++count) {
        EXPECT_EQ(acquire("a", 1, true), text_of({{0, 0, count}}));
        partition.release_member("a", now);
        complete_writes();
        load(last_write.start_offset, last_write.batches);
    }
    EXPECT_EQ(acquire("a", 1, true), "1-1x1");
}

// KAFKA-20672
TEST_F(KnownShareBugs, ANewLeaderResumesArchiving) {
    settings.dead_letter_topic = "dlq.orders";
    load(0, {{0, 1, DeliveryState::archiving, 5}, {2, 2, DeliveryState::archiving, 1}});
    EXPECT_THAT(partition.take_dead_letters(now),
                testing::ElementsAre(DeadLetters{0, 1, 5, false}, DeadLetters{2, 2, 1, true}));
    partition.dead_letters_done(3, now);
    complete_writes();
    EXPECT_EQ(last_write.start_offset, 3);
    EXPECT_EQ(partition.start_offset(), 3);
}

}  // namespace
}  // namespace share
