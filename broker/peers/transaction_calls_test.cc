#include "broker/peers/transaction_calls.h"

#include <gmock/gmock.h>

#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

namespace v1 = moldau::broker::v1;

TEST(TransactionCalls, AddPartitionMessagesRoundTrip) {
    const AddPartitionRequest request{.transactional_id = "any \xff bytes",
                                      .producer = {1ll << 40, 32'766},
                                      .client_version = 2,
                                      .partition = {"orders", 3}};
    const auto read = read_add_partition_request(base::as_bytes(encode(request)));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->transactional_id, request.transactional_id);
    EXPECT_EQ(read->producer, request.producer);
    EXPECT_EQ(read->client_version, 2);
    EXPECT_EQ(read->partition, request.partition);

    const auto result = read_add_partition_result(base::as_bytes(
        encode(AddPartitionResult{kafka::ErrorCode::unknown_server_error, 5, 1ull << 40})));
    ASSERT_TRUE(result.ok()) << result.status();
    EXPECT_EQ(result->error, kafka::ErrorCode::unknown_server_error);
    EXPECT_EQ(result->coordinator_epoch, 5);
    EXPECT_EQ(result->markers_sent, 1ull << 40);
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
    const auto results = read_written(base::as_bytes(encode(written)));
    ASSERT_TRUE(results.ok()) << results.status();
    EXPECT_EQ(*results, written);
}

TEST(TransactionCalls, MalformedAndOversizedMessagesAreRejected) {
    const auto garbage = base::as_bytes("\x0a\x05garb");
    EXPECT_TRUE(absl::IsInvalidArgument(read_markers(garbage).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(read_add_partition_request(garbage).status()));
    v1::WriteMarkersRequest many;
    for (size_t i = 0; i < max_markers; ++i) many.add_markers();
    EXPECT_TRUE(read_markers(base::as_bytes(many.SerializeAsString())).ok());
    many.add_markers();
    EXPECT_TRUE(
        absl::IsInvalidArgument(read_markers(base::as_bytes(many.SerializeAsString())).status()));
}

}  // namespace
}  // namespace broker::rpc
