#include "broker/rpc/message.h"

#include <grpcpp/support/byte_buffer.h>
#include <gtest/gtest.h>

#include "broker/rpc/asks.h"
#include "common/io/fake_shards.h"
#include "common/kafka/records/samples.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

constexpr size_t mib = 1 << 20;

class MessageReaderTest : public testing::Test {
  protected:
    /// A Produce with `count` empty records of two bytes each.
    static grpc::ByteBuffer empty_records(size_t count) {
        std::string bytes = "\x0a\x01t";
        for (size_t i = 0; i < count; ++i) bytes += std::string("\x3a\0", 2);
        const grpc::Slice slice(bytes);
        return {&slice, 1};
    }
    void read(grpc::ByteBuffer& from) {
        reader.read(from, [this](auto message) { result = std::move(message); });
    }

    io::FakeShards shards;
    Memory memory{16 * mib};
    MessageReader reader{memory, shards.at(0), {}};
    std::optional<base::Result<std::shared_ptr<Message>>> result;
};

TEST_F(MessageReaderTest, SmallMessagesReserveNothing) {
    const auto all = memory.requests.reserve(16 * mib);
    auto message = empty_records(1000);
    read(message);
    ASSERT_TRUE(result && result->ok());
    EXPECT_EQ((**result)->bytes.size(), 2003u);
}

TEST_F(MessageReaderTest, ReservesMemoryForTheResultingBatch) {
    auto message = empty_records(100'000);
    read(message);
    ASSERT_TRUE(result && result->ok());
    const auto batch = batch_of((**result)->bytes, 0);
    ASSERT_TRUE(batch.ok());
    EXPECT_GT(batch->size(), 3 * (**result)->bytes.size());
    EXPECT_GE(memory.requests.used(), (**result)->bytes.size() + batch->size());
    EXPECT_EQ(message.Length(), 0u) << "gRPC's copy is freed";
    result.reset();
    EXPECT_EQ(memory.requests.used(), 0u);
}

TEST_F(MessageReaderTest, RefusesMoreRecordsThanFitIntoABatch) {
    auto message = empty_records(120'000);
    read(message);
    ASSERT_TRUE(result);
    EXPECT_TRUE(absl::IsInvalidArgument(result->status())) << result->status();
    EXPECT_EQ(memory.requests.reserved_in_total(), 0u);
}

TEST_F(MessageReaderTest, TakesAnyNumberOfRecordsWithoutRequestLimits) {
    const std::string disabled = "request-limits";
    MessageReader unlimited{memory, shards.at(0), config::Differences({&disabled, 1})};
    auto message = empty_records(200'000);
    unlimited.read(message, [this](auto read) { result = std::move(read); });
    ASSERT_TRUE(result && result->ok());
    EXPECT_EQ((**result)->bytes.size(), 400'003u);
}

TEST_F(MessageReaderTest, WaitsForMemory) {
    auto others = memory.requests.reserve(16 * mib);
    auto message = empty_records(50'000);
    read(message);
    EXPECT_FALSE(result);
    others = {};
    shards.run_posted();
    ASSERT_TRUE(result && result->ok());
    EXPECT_EQ((**result)->bytes.size(), 100'003u);
}

TEST_F(MessageReaderTest, RejectsAMessageWhenTooManyBytesWait) {
    const auto others = memory.requests.reserve(16 * mib);
    const auto waiting = memory.received.reserve(8 * mib);
    auto message = empty_records(50'000);
    read(message);
    ASSERT_TRUE(result);
    EXPECT_TRUE(absl::IsResourceExhausted(result->status())) << result->status();
}

/// Produce requests with a ready-made batch, whose records should not be copied.
class BatchReaderTest : public testing::Test {
  protected:
    using Request = moldau::broker::v1::ProduceRequest;

    static Request request(const base::Bytes& batch) {
        Request out;
        out.set_topic_id(std::string(16, 'i'));
        out.set_partition(3);
        out.set_batch(batch.data(), batch.size());
        return out;
    }
    /// Reads the request as received in slices: the first ends at `at`, the rest have `piece`
    /// bytes.
    std::shared_ptr<Message> read(const Request& request, size_t at, size_t piece = 16 << 10) {
        const std::string bytes = request.SerializeAsString();
        std::vector<grpc::Slice> slices{grpc::Slice(bytes.substr(0, at))};
        for (; at < bytes.size(); at += piece) slices.emplace_back(bytes.substr(at, piece));
        grpc::ByteBuffer from(slices.data(), slices.size());
        slices.clear();
        std::shared_ptr<Message> out;
        reader.read(from, [&out](auto message) {
            EXPECT_TRUE(message.ok()) << message.status();
            if (message.ok()) out = *std::move(message);
        });
        EXPECT_EQ(from.Length(), 0u);
        return out;
    }
    /// The bytes that would be appended. If the records were not copied, `message.bytes` ends with
    /// the batch's header.
    static base::Bytes batch_to_append(Message& message) {
        const auto parsed = read_produce(message.bytes);
        EXPECT_TRUE(parsed.ok()) << parsed.status();
        if (!parsed.ok()) return {};
        EXPECT_EQ(parsed->partition, 3);
        return kafka::BatchBytes(parsed->batch, message.records).joined();
    }

    io::FakeShards shards;
    Memory memory{16 * mib};
    MessageReader reader{memory, shards.at(0), {}, MessageReader::Records::where_received};
    const base::Bytes batch = kafka::sample_batch(60, 1000);
};

TEST_F(BatchReaderTest, DoesNotCopyRecordsWhereverTheMessageIsSplit) {
    const auto produce = request(batch);
    // Splits in the fields before the batch, its length, each header field and its first records.
    const size_t begin = produce.ByteSizeLong() - batch.size();
    for (size_t at = 1; at < begin + kafka::batch_header_size + 30; ++at) {
        const auto message = read(produce, at);
        ASSERT_NE(message, nullptr);
        ASSERT_FALSE(message->records.empty()) << at;
        EXPECT_LT(message->bytes.size(), begin + kafka::batch_header_size) << at;
        EXPECT_EQ(batch_to_append(*message), batch) << at;
    }
}

TEST_F(BatchReaderTest, CopiesBatchesThatMustBeContiguous) {
    const auto expect_copied = [&](const Request& produce, const base::Bytes& sent,
                                   size_t piece = 16 << 10) {
        const auto message = read(produce, 10, piece);
        ASSERT_NE(message, nullptr);
        EXPECT_TRUE(message->records.empty());
        EXPECT_EQ(message->bytes.size(), produce.ByteSizeLong());
        EXPECT_EQ(batch_to_append(*message), sent);
    };
    const auto compressed = kafka::sample_batch(60, 1000, {.compression = {kafka::Codec::lz4}});
    ASSERT_GT(compressed.size(), 20u << 10);
    expect_copied(request(compressed), compressed);
    auto two = batch;
    two.insert(two.end(), batch.begin(), batch.end());
    expect_copied(request(two), two);
    auto more = request(batch);
    more.set_forwarded(true);  // a field after the batch
    expect_copied(more, batch);
    expect_copied(request(batch), batch, 1000);  // in many pieces
    const auto small = kafka::sample_batch(1);
    expect_copied(request(small), small);
}

TEST_F(BatchReaderTest, ReservesMemoryForUncopiedRecords) {
    auto message = read(request(batch), 10);
    ASSERT_NE(message, nullptr);
    ASSERT_FALSE(message->records.empty());
    EXPECT_GE(memory.requests.used(), batch.size());
    message.reset();
    EXPECT_EQ(memory.requests.used(), 0u);
}

}  // namespace
}  // namespace broker::rpc
