#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/builder.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {
namespace {

using kafka::ErrorCode;

class ProduceTest : public NodeTest {
  protected:
    kafka::ProduceResponse::PartitionProduceResponse put(base::View batch, int16_t acks = -1,
                                                         const std::string& topic = "t",
                                                         int32_t partition = 0) {
        Peer peer = connect();
        return peer.call<kafka::ProduceResponse>(produce(topic, partition, batch, acks), 9)
            .responses.at(0)
            .partition_responses.at(0);
    }
};

TEST_F(ProduceTest, TellsOffsetsInOrder) {
    create_topic("t");
    EXPECT_EQ(put(batch_of({"a", "b"})).base_offset, 0);
    EXPECT_EQ(put(batch_of({"c"}), 1).base_offset, 2);
    EXPECT_EQ(put(batch_of({"d"})).base_offset, 3);
}

TEST_F(ProduceTest, AnOnlyReplicaNeedsNoTimeout) {
    create_topic("t");
    const auto batch = batch_of({"a"});
    auto request = produce("t", 0, batch);
    request.timeout_ms = 0;
    const auto response = connect().call<kafka::ProduceResponse>(request, 9);
    EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code, ErrorCode::none);
}

/// With acks=1 the answer comes before the disk has it.
TEST_F(ProduceTest, WhatIsAcknowledgedCountsAtOnce) {
    create_topic("t");
    Peer peer = connect();
    const auto newest = [&](int64_t timestamp) {
        kafka::ListOffsetsRequest request;
        request.topics.push_back(
            {.name = "t", .partitions = {{.partition_index = 0, .timestamp = timestamp}}});
        return peer.call<kafka::ListOffsetsResponse>(request, 7)
            .topics.at(0)
            .partitions.at(0)
            .offset;
    };
    for (int64_t i = 0; i < 20; i += 4) {
        EXPECT_EQ(put(batch_of({"a"}), 1).base_offset, i);
        EXPECT_EQ(newest(-1), i + 1);
        EXPECT_EQ(put(batch_of({"a"}), 1).base_offset, i + 1);
        EXPECT_GE(newest(-3), 0);
        put(batch_of({"a"}), 1);
        kafka::DeleteRecordsRequest request;
        request.topics.push_back(
            {.name = "t", .partitions = {{.partition_index = 0, .offset = i + 3}}});
        const auto deleted = peer.call<kafka::DeleteRecordsResponse>(request, 2);
        EXPECT_EQ(deleted.topics.at(0).partitions.at(0).low_watermark, i + 3);
        put(batch_of({"last"}), 1);
        const auto read = peer.call<kafka::FetchResponse>(fetch("t", 0, i + 3), 12);
        EXPECT_EQ(read.responses.at(0).partitions.at(0).high_watermark, i + 4);
    }
}

TEST_F(ProduceTest, RefusesWhatItCantAppend) {
    create_topic("t");
    const auto good = batch_of({"a"});
    EXPECT_EQ(put(good, 5).error_code, ErrorCode::invalid_required_acks);
    EXPECT_EQ(put(good, -1, "nowhere").error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(put(good, -1, "t", 7).error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(put(good, -1, "t", -1).error_code, ErrorCode::unknown_topic_or_partition);
    auto damaged = good;
    damaged.back() ^= std::byte{1};
    EXPECT_EQ(put(damaged).error_code, ErrorCode::corrupt_message);
    auto old = good;
    old[kafka::batch_field::magic] = std::byte{1};
    EXPECT_EQ(put(old).error_code, ErrorCode::unsupported_for_message_format);
    EXPECT_EQ(put(good).base_offset, 0) << "nothing of it was appended";
}

TEST_F(ProduceTest, WithoutAcksThereIsNoAnswerAndAFailureClosesTheConnection) {
    create_topic("t");
    Peer peer = connect();
    const auto batch = batch_of({"a"});
    peer.send(produce("t", 0, batch, 0), 9);
    const auto answer = peer.call<kafka::ProduceResponse>(produce("t", 0, batch), 9);
    EXPECT_EQ(answer.responses[0].partition_responses[0].base_offset, 1);
    peer.send(produce("nowhere", 0, batch, 0), 9);
    EXPECT_TRUE(peer.closed());
}

TEST_F(ProduceTest, ARetryOfAnIdempotentProducerIsAppendedOnce) {
    create_topic("t");
    Peer peer = connect();
    kafka::InitProducerIdRequest init;
    init.transactional_id.reset();
    const auto producer = peer.call<kafka::InitProducerIdResponse>(init, 4);
    ASSERT_EQ(producer.error_code, ErrorCode::none);
    const auto batch = [&](int32_t sequence) {
        kafka::BatchBuilder builder({.producer_id = base::ProducerId{producer.producer_id},
                                     .producer_epoch = producer.producer_epoch,
                                     .base_sequence = sequence});
        builder.add(1'700'000'000'000, "k", "v");
        return std::move(builder).build();
    };
    EXPECT_EQ(put(batch(0)).base_offset, 0);
    EXPECT_EQ(put(batch(0)).base_offset, 0);
    EXPECT_EQ(put(batch(1)).base_offset, 1);
    EXPECT_EQ(put(batch(3)).error_code, ErrorCode::out_of_order_sequence_number);
    EXPECT_EQ(put(batch_of({"other"})).base_offset, 2);
    const auto another = peer.call<kafka::InitProducerIdResponse>(init, 4);
    EXPECT_NE(another.producer_id, producer.producer_id);
}

TEST_F(ProduceTest, AProducerIdIsNamedWithItsEpoch) {
    Peer peer = connect();
    const auto answer = [&](int64_t id, int16_t epoch) {
        kafka::InitProducerIdRequest init;
        init.transactional_id.reset();
        init.producer_id = id;
        init.producer_epoch = epoch;
        return peer.call<kafka::InitProducerIdResponse>(init, 4);
    };
    EXPECT_EQ(answer(7, -1).error_code, ErrorCode::invalid_request);
    EXPECT_EQ(answer(-1, 0).error_code, ErrorCode::invalid_request);
    const auto anew = answer(7, 0);
    EXPECT_EQ(anew.error_code, ErrorCode::none);
    EXPECT_EQ(anew.producer_epoch, 0);
}

/// The log of a new topic takes any sequence number. The batch before, sent again, would then pass
/// for a duplicate, and be lost.
TEST_F(ProduceTest, NothingOvertakesABatchThatCameBeforeItsTopic) {
    Peer peer = connect();
    const auto put_numbered = [&](int32_t sequence) {
        kafka::BatchBuilder builder({.producer_id = base::ProducerId{1000},
                                     .producer_epoch = 0,
                                     .base_sequence = sequence});
        builder.add(1'700'000'000'000, "k", "v");
        const auto batch = std::move(builder).build();
        return peer.call<kafka::ProduceResponse>(produce("t", 0, batch), 9)
            .responses.at(0)
            .partition_responses.at(0);
    };
    EXPECT_EQ(put_numbered(0).error_code, ErrorCode::unknown_topic_or_partition);
    create_topic("t");
    EXPECT_EQ(put_numbered(1).error_code, ErrorCode::unknown_topic_or_partition);
    EXPECT_EQ(put_numbered(0).base_offset, 0);
    EXPECT_EQ(put_numbered(1).base_offset, 1);
}

TEST_F(ProduceTest, LogAppendTimeIsTheBrokersAndIsTold) {
    create_topic("t", 1, {{"message.timestamp.type", "LogAppendTime"}});
    EXPECT_GT(put(batch_of({"a"})).log_append_time_ms, 1'700'000'000'000);
}

TEST_F(ProduceTest, TheTopicsOwnCodecRebuildsTheBatch) {
    create_topic("t", 1, {{"compression.type", "zstd"}});
    ASSERT_EQ(put(batch_of({std::string(1000, 'x')})).error_code, ErrorCode::none);
    Peer peer = connect();
    const auto got = peer.call<kafka::FetchResponse>(fetch("t", 0, 0), 12);
    base::View records = got.responses[0].partitions[0].records->bytes();
    const auto batch = kafka::take_batch(records);
    ASSERT_TRUE(batch);
    EXPECT_EQ(batch->codec(), kafka::Codec::zstd);
    EXPECT_TRUE(batch->crc_ok());
}

}  // namespace
}  // namespace tests
