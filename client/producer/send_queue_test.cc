#include "client/producer/send_queue.h"

#include <gtest/gtest.h>

#include <memory>

namespace client {
namespace {

using kafka::ErrorCode;

constexpr Identity kProducer{.id = 5, .epoch = 0};

/// A queue and its batches in flight, oldest first.
class SendQueueTest : public testing::Test {
  protected:
    using Outcome = SendQueue::Outcome;

    explicit SendQueueTest(bool transactional = false) : queue(transactional) {}

    /// Adds batches of two records.
    void add(int count, base::InstantMs created_at = 0) {
        for (int i = 0; i < count; ++i) {
            const auto batch = std::make_shared<Batch>(100);
            batch->created_at = created_at;
            EXPECT_TRUE(batch->records.add({.value = "a"}, 1));
            EXPECT_TRUE(batch->records.add({.value = "b"}, 1));
            queue.add(batch);
        }
    }
    /// Sends all batches that may be sent now, and returns their sequences.
    std::vector<int32_t> send_ready() {
        std::vector<int32_t> out;
        while (const auto attempt = queue.next(producer, now)) {
            out.push_back(attempt->producer_state.sequence);
            epoch = attempt->producer_state.producer.epoch;
            in_flight_batches.push_back(attempt->batch);
        }
        return out;
    }
    Outcome respond(ErrorCode code) {
        const auto batch = in_flight_batches.front();
        in_flight_batches.pop_front();
        return queue.handle_response(*batch, code, now);
    }
    /// Rejects the first batch in flight as too large, and splits it.
    void reject_as_too_large() {
        const auto batch = in_flight_batches.front();
        ASSERT_EQ(respond(ErrorCode::message_too_large), Outcome::too_large);
        queue.replace(*batch, split(*batch, 100));
    }
    /// Advances the clock to the end of the back-off.
    void finish_backoff() { now = queue.retry_at(); }

    using Sequences = std::vector<int32_t>;
    SendQueue queue;
    Identity producer = kProducer;  // the most recent id and epoch
    std::deque<BatchPtr> in_flight_batches;
    base::InstantMs now = 1000;
    int16_t epoch = -1;
};

TEST_F(SendQueueTest, TheFirstBatchIsSentAloneAndThenFiveAreInFlight) {
    add(8);
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(send_ready(), (Sequences{2, 4, 6, 8, 10}));
    respond(ErrorCode::none);
    EXPECT_EQ(send_ready(), Sequences{12});
}

TEST_F(SendQueueTest, WantsAPartialBatchWhileFewAreInFlight) {
    EXPECT_TRUE(queue.wants_more());
    add(1);
    EXPECT_FALSE(queue.wants_more()) << "before that has left";
    send_ready();
    EXPECT_FALSE(queue.wants_more()) << "the first leaves alone";
    respond(ErrorCode::none);
    add(1);
    send_ready();
    EXPECT_TRUE(queue.wants_more());
    add(1);
    send_ready();
    EXPECT_FALSE(queue.wants_more());
}

TEST_F(SendQueueTest, AfterALongIdlePeriodTheFirstBatchIsSentAloneAgain) {
    add(1);
    send_ready();
    respond(ErrorCode::none);
    now += 600'001;
    add(3);
    EXPECT_EQ(send_ready(), Sequences{2});
    respond(ErrorCode::none);
    EXPECT_EQ(send_ready(), (Sequences{4, 6}));
}

TEST_F(SendQueueTest, LostBatchesAreRetriedInOrderOneAtATime) {
    add(5);
    send_ready();
    respond(ErrorCode::none);
    ASSERT_EQ(send_ready(), (Sequences{2, 4, 6, 8}));
    EXPECT_EQ(respond(ErrorCode::network_exception), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{}) << "while others are under way";
    for (int i = 0; i < 3; ++i)
        EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    EXPECT_EQ(send_ready(), Sequences{}) << "before the pause is over";
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{2});
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(send_ready(), (Sequences{4, 6, 8}));
    EXPECT_EQ(epoch, 0);
}

TEST_F(SendQueueTest, ADuplicateCountsAsDelivered) {
    add(1);
    send_ready();
    respond(ErrorCode::network_exception);
    finish_backoff();
    send_ready();
    EXPECT_EQ(respond(ErrorCode::duplicate_sequence_number), Outcome::delivered);
    EXPECT_TRUE(queue.empty());
}

TEST_F(SendQueueTest, TheEpochIsBumpedAfterAFailedBatch) {
    add(4);
    send_ready();
    respond(ErrorCode::none);
    ASSERT_EQ(send_ready(), (Sequences{2, 4, 6}));
    EXPECT_EQ(respond(ErrorCode::invalid_record), Outcome::failed);
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{4}) << "as what was before it may have been the reason";
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_EQ(epoch, 1);
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(send_ready(), Sequences{2});
}

TEST_F(SendQueueTest, ANewProducerIdReplacesTheNextEpochBump) {
    add(1);
    send_ready();
    respond(ErrorCode::out_of_order_sequence_number);
    finish_backoff();
    const auto attempt = queue.next({.id = 6, .epoch = 0}, now);
    ASSERT_TRUE(attempt);
    EXPECT_EQ(attempt->producer_state,
              (ProducerState{.producer = {.id = 6, .epoch = 0}, .sequence = 0}));
}

TEST_F(SendQueueTest, ABatchInFlightIsAbandonedOnceAndItsResponseIgnored) {
    add(2, 100);
    add(1, 200);
    send_ready();
    EXPECT_EQ(queue.oldest(), 100);
    EXPECT_EQ(queue.abandon(99).size(), 0u);
    EXPECT_EQ(queue.abandon(100).size(), 2u);
    EXPECT_EQ(queue.abandon(100).size(), 0u);
    EXPECT_EQ(queue.oldest(), 200);
    EXPECT_EQ(queue.in_flight(), 1u) << "so that the next one does not pass it";
    EXPECT_EQ(respond(ErrorCode::none), Outcome::abandoned);
    EXPECT_EQ(send_ready(), Sequences{2}) << "the second had no number yet";
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
    EXPECT_TRUE(queue.empty());
}

TEST_F(SendQueueTest, TheEpochIsBumpedAfterAnAbandonedBatchIsLost) {
    add(1, 100);
    add(1, 200);
    send_ready();
    respond(ErrorCode::none);
    send_ready();
    queue.abandon(200);
    EXPECT_EQ(respond(ErrorCode::network_exception), Outcome::abandoned);
    add(1, 300);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{4});
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

/// The batch may have been appended earlier, so it is not retried. Those after it are.
TEST_F(SendQueueTest, AFencedEpochRequiresANewProducerId) {
    add(2);
    send_ready();
    EXPECT_FALSE(queue.needs_new_id(producer));
    EXPECT_EQ(respond(ErrorCode::invalid_producer_epoch), Outcome::failed);
    EXPECT_TRUE(queue.needs_new_id(producer));
    EXPECT_EQ(send_ready(), Sequences{});
    producer = {.id = 6, .epoch = 0};
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_FALSE(queue.needs_new_id(producer));
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
}

TEST_F(SendQueueTest, TheEpochDoesNotOverflow) {
    producer.epoch = 32'766;
    add(1);
    for (const int16_t expected : {32'766, 32'767}) {
        EXPECT_EQ(send_ready(), Sequences{0});
        EXPECT_EQ(epoch, expected);
        EXPECT_TRUE(queue.needs_new_id(producer));
        respond(ErrorCode::out_of_order_sequence_number);
        finish_backoff();
    }
    EXPECT_EQ(send_ready(), Sequences{}) << "before there is another id";
    producer = {.id = 6, .epoch = 0};
    EXPECT_EQ(send_ready(), Sequences{0});
}

TEST_F(SendQueueTest, ARecreatedPartitionGetsTheRemainingBatchesInOrder) {
    add(3);
    send_ready();
    respond(ErrorCode::none);
    ASSERT_EQ(send_ready(), (Sequences{2, 4}));
    queue.reset();
    EXPECT_EQ(respond(ErrorCode::unknown_topic_id), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{}) << "one is still on its way to the former";
    EXPECT_EQ(respond(ErrorCode::unknown_topic_id), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

TEST_F(SendQueueTest, BatchesLostTogetherCountAsOneFailure) {
    add(6);
    send_ready();
    respond(ErrorCode::none);
    send_ready();
    for (int i = 0; i < 5; ++i) respond(ErrorCode::network_exception);
    EXPECT_EQ(queue.retry_at() - now, 10);
}

class TransactionalSendQueueTest : public SendQueueTest {
  protected:
    TransactionalSendQueueTest() : SendQueueTest(true) {}
};

TEST_F(TransactionalSendQueueTest, EachTransactionBeginsWithItsEpochAndSequenceZero) {
    add(3);
    EXPECT_EQ(send_ready(), (Sequences{0, 2, 4})) << "leaders take nothing but the first at first";
    for (int i = 0; i < 3; ++i) respond(ErrorCode::none);
    producer.epoch = 1;
    add(1);
    EXPECT_EQ(send_ready(), Sequences{0});
    EXPECT_EQ(epoch, 1);
}

TEST_F(TransactionalSendQueueTest, TheNextTransactionWaitsForBatchesInFlight) {
    add(2);
    send_ready();
    EXPECT_EQ(queue.abandon(now).size(), 2u);
    producer.epoch = 1;
    add(1);
    EXPECT_EQ(send_ready(), Sequences{});
    EXPECT_EQ(respond(ErrorCode::none), Outcome::abandoned);
    EXPECT_EQ(send_ready(), Sequences{});
    EXPECT_EQ(respond(ErrorCode::invalid_producer_epoch), Outcome::abandoned);
    EXPECT_EQ(send_ready(), Sequences{0});
}

TEST_F(TransactionalSendQueueTest, AGapEndsTheTransaction) {
    add(2);
    send_ready();
    EXPECT_EQ(respond(ErrorCode::invalid_record), Outcome::failed);
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::failed);
}

TEST_F(SendQueueTest, ThePiecesOfASplitBatchKeepItsPlaceAndSequences) {
    add(3);
    send_ready();
    respond(ErrorCode::none);
    ASSERT_EQ(send_ready(), (Sequences{2, 4}));
    reject_as_too_large();
    EXPECT_EQ(send_ready(), Sequences{}) << "while a later batch is in flight";
    EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::retry);
    finish_backoff();
    EXPECT_EQ(send_ready(), Sequences{2});
    EXPECT_EQ(respond(ErrorCode::none), Outcome::delivered);
    EXPECT_EQ(send_ready(), (Sequences{3, 4}));
    EXPECT_EQ(epoch, 0);
    EXPECT_EQ(respond(ErrorCode::message_too_large), Outcome::failed) << "a single record";
}

/// The limit was lowered between an append whose response was lost and its retry.
TEST_F(SendQueueTest, PiecesOfABatchThatMayBeInTheLogAreNotSentWithANewEpoch) {
    add(2);
    send_ready();
    respond(ErrorCode::network_exception);
    finish_backoff();
    send_ready();
    reject_as_too_large();
    for (const int32_t piece : {0, 1}) {
        EXPECT_EQ(send_ready(), Sequences{piece});
        EXPECT_EQ(respond(ErrorCode::out_of_order_sequence_number), Outcome::failed);
    }
    EXPECT_EQ(send_ready(), Sequences{2});
    EXPECT_EQ(epoch, 0);
}

TEST_F(SendQueueTest, TheBackoffGrowsUntilABatchIsDelivered) {
    add(2);
    base::InstantMs last = 0;
    for (int i = 0; i < 10; ++i) {
        send_ready();
        respond(ErrorCode::leader_not_available);
        const auto pause = queue.retry_at() - now;
        EXPECT_GE(pause, last);
        EXPECT_LE(pause, 500);
        last = pause;
        finish_backoff();
    }
    send_ready();
    respond(ErrorCode::none);
    send_ready();
    respond(ErrorCode::leader_not_available);
    EXPECT_EQ(queue.retry_at() - now, 10);
}

}  // namespace
}  // namespace client
