#include "broker/network/graceful_close.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

TEST(GracefulClose, DrainsAndThenHalfClosesOnce) {
    GracefulClose closing;
    EXPECT_FALSE(closing.on_drained());
    EXPECT_FALSE(closing.has_begun());
    EXPECT_TRUE(closing.begin(1000));
    EXPECT_TRUE(closing.is_draining());
    EXPECT_FALSE(closing.begin(1001));
    EXPECT_EQ(closing.begun_at(), 1000);
    EXPECT_TRUE(closing.on_drained());
    EXPECT_TRUE(closing.is_half_closed());
    EXPECT_FALSE(closing.on_drained());
    EXPECT_FALSE(closing.begin(1002));
}

TEST(GracefulClose, DelaysOnlyADrainingProducer) {
    GracefulClose consumer;
    consumer.on_request(kafka::ApiKey::fetch);
    consumer.begin(0);
    EXPECT_FALSE(consumer.start_delay(0));

    GracefulClose producer;
    producer.on_request(kafka::ApiKey::produce);
    EXPECT_FALSE(producer.start_delay(0));
    producer.begin(0);
    EXPECT_TRUE(producer.start_delay(0));
    EXPECT_FALSE(producer.on_drained());
    producer.end_delay();
    EXPECT_TRUE(producer.on_drained());
    EXPECT_FALSE(producer.start_delay(1));
}

TEST(GracefulClose, ABusyProducerCannotDelayTheCloseForever) {
    GracefulClose closing;
    closing.on_request(kafka::ApiKey::produce);
    closing.begin(1000);
    EXPECT_TRUE(closing.start_delay(1000 + GracefulClose::max_delay_ms - 1));
    EXPECT_FALSE(closing.start_delay(1000 + GracefulClose::max_delay_ms));
    EXPECT_FALSE(closing.on_drained()) << "the last delay is still running";
    closing.end_delay();
    EXPECT_TRUE(closing.on_drained());
}

TEST(GracefulClose, OnlyAHalfClosedConnectionTimesOut) {
    constexpr auto timeout = GracefulClose::half_closed_timeout_ms;
    GracefulClose closing;
    closing.begin(0);
    EXPECT_FALSE(closing.is_overdue(timeout + 1));
    closing.on_drained();
    EXPECT_FALSE(closing.is_overdue(timeout));
    EXPECT_TRUE(closing.is_overdue(timeout + 1));
}

TEST(GracefulClose, SilenceBetweenAddOffsetsAndEndTxnMayBeAStall) {
    constexpr auto silence = GracefulClose::stalled_after_ms;
    GracefulClose closing;
    EXPECT_FALSE(closing.may_be_stalled(silence));
    closing.on_request(kafka::ApiKey::add_offsets_to_txn);
    EXPECT_FALSE(closing.may_be_stalled(silence - 1));
    EXPECT_TRUE(closing.may_be_stalled(silence));
    closing.on_request(kafka::ApiKey::end_txn);
    EXPECT_FALSE(closing.may_be_stalled(silence));
    closing.on_request(kafka::ApiKey::add_offsets_to_txn);
    closing.begin(0);
    EXPECT_FALSE(closing.may_be_stalled(silence));
}

}  // namespace
}  // namespace broker
