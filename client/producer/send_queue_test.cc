#include "client/producer/send_queue.h"

#include <gtest/gtest.h>

#include <memory>

namespace client {
namespace {

using kafka::ErrorCode;
using Outcome = Lane::Outcome;

constexpr Identity kProducer{.id = 5, .epoch = 0};

/// A lane, and the batches that are under way, the first one first.
class LaneTest : public testing::Test {
  protected:
    explicit LaneTest(bool transactional = false) : lane(transactional) {}

    /// Batches of two records.
    void add(int count, base::InstantMs begun = 0) {
        for (int i = 0; i < count; ++i) {
            const auto batch = std::make_shared<Batch>(100);
            batch->begun = begun;
            EXPECT_TRUE(batch->records.add({.value = "a"}, 1));
            EXPECT_TRUE(batch->records.add({.value = "b"}, 1));
            lane.add(batch);
        }
    }
    /// The sequences of what leaves now.
    std::vector<int32_t> leaving() {
        std::vector<int32_t> out;
        while (const auto departure = lane.next(producer, now)) {
            out.push_back(departure->numbers.sequence);
            epoch = departure->numbers.producer.epoch;
            under_way.push_back(departure->batch);
        }
        return out;
    }
    Outcome answer(ErrorCode code) {
        const auto batch = under_way.front();
        under_way.pop_front();
        return lane.answered(*batch, code, now);
    }
    /// Rejects the first batch under way as too large, and splits it.
    void reject_as_too_large() {
        const auto batch = under_way.front();
        ASSERT_EQ(answer(ErrorCode::message_too_large), Outcome::too_large);
        lane.replace(*batch, split(*batch, 100));
    }
    /// Until the pause after a failure is over.
    void rest() { now = lane.pause_until(); }

    using Sequences = std::vector<int32_t>;
    Lane lane;
    Identity producer = kProducer;  // what it was given last
    std::deque<BatchPtr> under_way;
    base::InstantMs now = 1000;
    int16_t epoch = -1;
};

TEST_F(LaneTest, TheFirstLeavesAloneAndThenFiveAreUnderWay) {
    add(8);
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(leaving(), (Sequences{2, 4, 6, 8, 10}));
    answer(ErrorCode::none);
    EXPECT_EQ(leaving(), Sequences{12});
}

TEST_F(LaneTest, WantsABatchThatIsNotFullWhileFewAreUnderWay) {
    EXPECT_TRUE(lane.wants_more());
    add(1);
    EXPECT_FALSE(lane.wants_more()) << "before that has left";
    leaving();
    EXPECT_FALSE(lane.wants_more()) << "the first leaves alone";
    answer(ErrorCode::none);
    add(1);
    leaving();
    EXPECT_TRUE(lane.wants_more());
    add(1);
    leaving();
    EXPECT_FALSE(lane.wants_more());
}

TEST_F(LaneTest, AfterALongSilenceTheFirstLeavesAloneAgain) {
    add(1);
    leaving();
    answer(ErrorCode::none);
    now += 600'001;
    add(3);
    EXPECT_EQ(leaving(), Sequences{2});
    answer(ErrorCode::none);
    EXPECT_EQ(leaving(), (Sequences{4, 6}));
}

TEST_F(LaneTest, WhatWasLostLeavesAgainInItsOrderOneByOne) {
    add(5);
    leaving();
    answer(ErrorCode::none);
    ASSERT_EQ(leaving(), (Sequences{2, 4, 6, 8}));
    EXPECT_EQ(answer(ErrorCode::network_exception), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{}) << "while others are under way";
    for (int i = 0; i < 3; ++i)
        EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    EXPECT_EQ(leaving(), Sequences{}) << "before the pause is over";
    rest();
    EXPECT_EQ(leaving(), Sequences{2});
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(leaving(), (Sequences{4, 6, 8}));
    EXPECT_EQ(epoch, 0);
}

TEST_F(LaneTest, WhatHadArrivedAlreadyIsDelivered) {
    add(1);
    leaving();
    answer(ErrorCode::network_exception);
    rest();
    leaving();
    EXPECT_EQ(answer(ErrorCode::duplicate_sequence_number), Outcome::delivered);
    EXPECT_TRUE(lane.empty());
}

TEST_F(LaneTest, BehindABatchThatIsGivenUpTheNextEpochBegins) {
    add(4);
    leaving();
    answer(ErrorCode::none);
    ASSERT_EQ(leaving(), (Sequences{2, 4, 6}));
    EXPECT_EQ(answer(ErrorCode::invalid_record), Outcome::failed);
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{4}) << "as what was before it may have been the reason";
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_EQ(epoch, 1);
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(leaving(), Sequences{2});
}

TEST_F(LaneTest, AnotherProducerIdIsTakenWithTheNextEpoch) {
    add(1);
    leaving();
    answer(ErrorCode::out_of_order_sequence_number);
    rest();
    const auto departure = lane.next({.id = 6, .epoch = 0}, now);
    ASSERT_TRUE(departure);
    EXPECT_EQ(departure->numbers, (Numbers{.producer = {.id = 6, .epoch = 0}, .sequence = 0}));
}

TEST_F(LaneTest, WhatIsUnderWayIsGivenUpOnceAndItsAnswerForgotten) {
    add(2, 100);
    add(1, 200);
    leaving();
    EXPECT_EQ(lane.oldest(), 100);
    EXPECT_EQ(lane.give_up(99).size(), 0u);
    EXPECT_EQ(lane.give_up(100).size(), 2u);
    EXPECT_EQ(lane.give_up(100).size(), 0u);
    EXPECT_EQ(lane.oldest(), 200);
    EXPECT_EQ(lane.in_flight(), 1u) << "so that the next one does not pass it";
    EXPECT_EQ(answer(ErrorCode::none), Outcome::forgotten);
    EXPECT_EQ(leaving(), Sequences{2}) << "the second had no number yet";
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
    EXPECT_TRUE(lane.empty());
}

TEST_F(LaneTest, BehindOneThatWasGivenUpAndLostTheNextEpochBegins) {
    add(1, 100);
    add(1, 200);
    leaving();
    answer(ErrorCode::none);
    leaving();
    lane.give_up(200);
    EXPECT_EQ(answer(ErrorCode::network_exception), Outcome::forgotten);
    add(1, 300);
    rest();
    EXPECT_EQ(leaving(), Sequences{4});
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

/// Whether the batch was appended before is not known, so it is not sent again. Those behind it
/// are.
TEST_F(LaneTest, WhereALaterEpochIsKnownAnotherProducerIdIsNeeded) {
    add(2);
    leaving();
    EXPECT_FALSE(lane.outgrows(producer));
    EXPECT_EQ(answer(ErrorCode::invalid_producer_epoch), Outcome::failed);
    EXPECT_TRUE(lane.outgrows(producer));
    EXPECT_EQ(leaving(), Sequences{});
    producer = {.id = 6, .epoch = 0};
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_FALSE(lane.outgrows(producer));
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
}

TEST_F(LaneTest, TheLastEpochIsNotPassed) {
    producer.epoch = 32'766;
    add(1);
    for (const int16_t expected : {32'766, 32'767}) {
        EXPECT_EQ(leaving(), Sequences{0});
        EXPECT_EQ(epoch, expected);
        EXPECT_TRUE(lane.outgrows(producer));
        answer(ErrorCode::out_of_order_sequence_number);
        rest();
    }
    EXPECT_EQ(leaving(), Sequences{}) << "before there is another id";
    producer = {.id = 6, .epoch = 0};
    EXPECT_EQ(leaving(), Sequences{0});
}

TEST_F(LaneTest, ANewPartitionOfTheSameNameGetsAllThatIsLeftInTheirOrder) {
    add(3);
    leaving();
    answer(ErrorCode::none);
    ASSERT_EQ(leaving(), (Sequences{2, 4}));
    lane.begin_anew();
    EXPECT_EQ(answer(ErrorCode::unknown_topic_id), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{}) << "one is still on its way to the former";
    EXPECT_EQ(answer(ErrorCode::unknown_topic_id), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

TEST_F(LaneTest, WhatIsLostTogetherIsOneFailure) {
    add(6);
    leaving();
    answer(ErrorCode::none);
    leaving();
    for (int i = 0; i < 5; ++i) answer(ErrorCode::network_exception);
    EXPECT_EQ(lane.pause_until() - now, 10);
}

class TransactionalLaneTest : public LaneTest {
  protected:
    TransactionalLaneTest() : LaneTest(true) {}
};

TEST_F(TransactionalLaneTest, EachTransactionBeginsWithItsEpochAndSequenceZero) {
    add(3);
    EXPECT_EQ(leaving(), (Sequences{0, 2, 4})) << "leaders take nothing but the first at first";
    for (int i = 0; i < 3; ++i) answer(ErrorCode::none);
    producer.epoch = 1;
    add(1);
    EXPECT_EQ(leaving(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

TEST_F(TransactionalLaneTest, TheNextTransactionWaitsForWhatTheLastHasOnItsWay) {
    add(2);
    leaving();
    EXPECT_EQ(lane.give_up(now).size(), 2u);
    producer.epoch = 1;
    add(1);
    EXPECT_EQ(leaving(), Sequences{});
    EXPECT_EQ(answer(ErrorCode::none), Outcome::forgotten);
    EXPECT_EQ(leaving(), Sequences{});
    EXPECT_EQ(answer(ErrorCode::invalid_producer_epoch), Outcome::forgotten);
    EXPECT_EQ(leaving(), Sequences{0});
}

TEST_F(TransactionalLaneTest, AGapEndsTheTransaction) {
    add(2);
    leaving();
    EXPECT_EQ(answer(ErrorCode::invalid_record), Outcome::failed);
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::failed);
}

TEST_F(LaneTest, ThePiecesOfASplitBatchKeepItsPlaceAndSequences) {
    add(3);
    leaving();
    answer(ErrorCode::none);
    ASSERT_EQ(leaving(), (Sequences{2, 4}));
    reject_as_too_large();
    EXPECT_EQ(leaving(), Sequences{}) << "while a later batch is in flight";
    EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::again);
    rest();
    EXPECT_EQ(leaving(), Sequences{2});
    EXPECT_EQ(answer(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(leaving(), (Sequences{3, 4}));
    EXPECT_EQ(epoch, 0);
    EXPECT_EQ(answer(ErrorCode::message_too_large), Outcome::failed) << "a single record";
}

/// The limit was lowered between an append whose response was lost and its retry.
TEST_F(LaneTest, PiecesOfABatchThatMayBeInTheLogAreNotSentWithANewEpoch) {
    add(2);
    leaving();
    answer(ErrorCode::network_exception);
    rest();
    leaving();
    reject_as_too_large();
    for (const int32_t piece : {0, 1}) {
        EXPECT_EQ(leaving(), Sequences{piece});
        EXPECT_EQ(answer(ErrorCode::out_of_order_sequence_number), Outcome::failed);
    }
    EXPECT_EQ(leaving(), Sequences{2});
    EXPECT_EQ(epoch, 0);
}

TEST_F(LaneTest, PausesGrowUntilABatchArrives) {
    add(2);
    base::InstantMs last = 0;
    for (int i = 0; i < 10; ++i) {
        leaving();
        answer(ErrorCode::leader_not_available);
        const auto pause = lane.pause_until() - now;
        EXPECT_GE(pause, last);
        EXPECT_LE(pause, 500);
        last = pause;
        rest();
    }
    leaving();
    answer(ErrorCode::none);
    leaving();
    answer(ErrorCode::leader_not_available);
    EXPECT_EQ(lane.pause_until() - now, 10);
}

}  // namespace
}  // namespace client
