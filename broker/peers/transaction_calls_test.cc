#include "broker/peers/transaction_calls.h"

#include <gmock/gmock.h>

#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

namespace v1 = moldau::broker::v1;

TEST(TransactionCalls, AddPartitionMessagesRoundTrip) {
    const PartitionQuestion question{.transactional_id = "any \xff bytes",
                                     .producer = {1ll << 40, 32'766},
                                     .client_version = 2,
                                     .partition = {"orders", 3}};
    const auto read = read_partition_question(base::as_bytes(encode(question)));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->transactional_id, question.transactional_id);
    EXPECT_EQ(read->producer, question.producer);
    EXPECT_EQ(read->client_version, 2);
    EXPECT_EQ(read->partition, question.partition);

    const auto answer = read_partition_answer(base::as_bytes(
        encode(PartitionAnswer{kafka::ErrorCode::unknown_server_error, 5, 1ull << 40})));
    ASSERT_TRUE(answer.ok()) << answer.status();
    EXPECT_EQ(answer->error, kafka::ErrorCode::unknown_server_error);
    EXPECT_EQ(answer->coordinator_epoch, 5);
    EXPECT_EQ(answer->markers_sent, 1ull << 40);
}

TEST(TransactionCalls, MarkersAndTheirResultsRoundTrip) {
    const std::vector<MarkerToWrite> markers = {
        {.partition = {{~0ull, 2}, 3}, .marker = {{4}, 5, 6, true}, .transaction_version = 2},
        {.partition = {{1, 2}, 0}, .marker = {{4}, 0, 0, false}, .leader_epoch = 0, .number = 9}};
    const auto read = read_markers(base::as_bytes(encode(markers)));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(*read, markers);

    const std::vector<MarkerWritten> written = {{1, kafka::ErrorCode::none},
                                                {0, kafka::ErrorCode::not_enough_replicas}};
    const auto answers = read_written(base::as_bytes(encode(written)));
    ASSERT_TRUE(answers.ok()) << answers.status();
    EXPECT_EQ(*answers, written);
}

TEST(TransactionCalls, MalformedAndOversizedMessagesAreRejected) {
    const auto garbage = base::as_bytes("\x0a\x05garb");
    EXPECT_TRUE(absl::IsInvalidArgument(read_markers(garbage).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(read_partition_question(garbage).status()));
    v1::WriteMarkersRequest many;
    for (size_t i = 0; i < most_markers; ++i) many.add_markers();
    EXPECT_TRUE(read_markers(base::as_bytes(many.SerializeAsString())).ok());
    many.add_markers();
    EXPECT_TRUE(
        absl::IsInvalidArgument(read_markers(base::as_bytes(many.SerializeAsString())).status()));
}

}  // namespace
}  // namespace broker::rpc
