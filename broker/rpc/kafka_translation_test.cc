#include "broker/rpc/kafka_translation.h"

#include <gtest/gtest.h>

#include "common/kafka/header.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/kafka/messages/end_txn.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/metadata.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

namespace v1 = moldau::broker::v1;
using kafka::ErrorCode;

template <class Message>
base::Bytes serialized(const Message& message) {
    base::Bytes out(message.ByteSizeLong());
    message.SerializeToArray(out.data(), static_cast<int>(out.size()));
    return out;
}

/// Decodes the Kafka request of a translation.
template <class Request>
Request kafka_request(const TranslatedRequest& translated) {
    const auto frame = base::View(translated.frame).subspan(kafka::frame_size_bytes);
    const auto head = kafka::read_request(frame);
    EXPECT_TRUE(head.ok()) << head.status();
    auto request = kafka::decode<Request>(head->body, head->header.api_version);
    EXPECT_TRUE(request.ok()) << request.status();
    return *std::move(request);
}

/// Returns the gRPC reply for that Kafka response, and its retriable error in `retriable`.
template <class Reply, class Response>
Reply translated_reply(TranslatedRequest& translated, const Response& response,
                       ErrorCode& retriable) {
    const auto frame = base::View(translated.frame).subspan(kafka::frame_size_bytes);
    const auto version = kafka::read_request(frame)->header.api_version;
    const auto bytes = kafka::encode_response(0, response, version).bytes;
    const auto result =
        translated.translate_response(base::View(bytes).subspan(kafka::frame_size_bytes));
    EXPECT_TRUE(result.ok()) << result.status();
    retriable = result->retriable_error;
    Reply out;
    EXPECT_TRUE(out.ParseFromArray(result->reply.data(), static_cast<int>(result->reply.size())));
    return out;
}

template <class Reply, class Response>
Reply translated_reply(TranslatedRequest& translated, const Response& response) {
    auto retriable = ErrorCode::none;
    return translated_reply<Reply>(translated, response, retriable);
}

TEST(KafkaTranslation, MetadataHasLeadersAndGrpcAddresses) {
    v1::MetadataRequest input;
    input.add_topics("orders");
    const std::map<base::BrokerId, std::string> brokers{{base::BrokerId{2}, "two:19092"}};
    auto translated = translate_metadata(serialized(input), brokers);
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::MetadataRequest>(*translated);
    ASSERT_EQ(request.topics->size(), 1u);
    EXPECT_EQ(request.topics->front().name, "orders");
    EXPECT_FALSE(request.allow_auto_topic_creation);

    kafka::MetadataResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = "orders";
    topic.topic_id = {1, 2};
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = 3;
    partition.leader_id = 2;
    partition.leader_epoch = 7;
    const auto reply = translated_reply<v1::MetadataReply>(*translated, response);
    ASSERT_EQ(reply.brokers_size(), 1);
    EXPECT_EQ(reply.brokers(0).address(), "two:19092");
    ASSERT_EQ(reply.topics_size(), 1);
    EXPECT_EQ(reply.topics(0).topic_id(), std::string("\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2", 16));
    EXPECT_EQ(reply.topics(0).partitions(0).index(), 3);
    EXPECT_EQ(reply.topics(0).partitions(0).leader().id(), 2);
    EXPECT_EQ(reply.topics(0).partitions(0).leader().epoch(), 7);
}

TEST(KafkaTranslation, ListsOffsetsAsAConsumer) {
    v1::ListOffsetsRequest input;
    input.set_topic("orders");
    input.set_partition(4);
    input.set_timestamp_ms(1000);
    input.set_isolation(v1::READ_COMMITTED);
    auto translated = translate_list_offsets(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::ListOffsetsRequest>(*translated);
    EXPECT_EQ(request.replica_id, -1);
    EXPECT_EQ(request.isolation_level, 1);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].partitions[0].partition_index, 4);
    EXPECT_EQ(request.topics[0].partitions[0].timestamp, 1000);

    kafka::ListOffsetsResponse response;
    response.topics.emplace_back().partitions.push_back(
        {.error_code = ErrorCode::not_leader_or_follower});
    auto retriable = ErrorCode::none;
    const auto reply = translated_reply<v1::ListOffsetsReply>(*translated, response, retriable);
    EXPECT_EQ(reply.error_code(), 6);
    EXPECT_EQ(reply.error_message(), "NOT_LEADER_OR_FOLLOWER");
    EXPECT_EQ(retriable, ErrorCode::not_leader_or_follower);
}

TEST(KafkaTranslation, GroupsCommittedOffsetsByTopic) {
    v1::OffsetCommitRequest input;
    input.set_group_id("readers");
    const std::pair<const char*, int> rows[] = {{"a", 0}, {"b", 1}, {"a", 2}};
    for (const auto& [topic, partition] : rows) {
        auto& row = *input.add_offsets();
        row.set_topic(topic);
        row.set_partition(partition);
        row.set_offset(10 + partition);
    }
    auto translated = translate_offset_commit(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::OffsetCommitRequest>(*translated);
    EXPECT_EQ(request.group_id, "readers");
    EXPECT_EQ(request.generation_id_or_member_epoch, -1);
    ASSERT_EQ(request.topics.size(), 2u);
    ASSERT_EQ(request.topics[0].partitions.size(), 2u);
    EXPECT_EQ(request.topics[0].partitions[1].committed_offset, 12);
    EXPECT_EQ(request.topics[1].name, "b");

    ASSERT_TRUE(translated->coordinator);
    EXPECT_EQ(translated->coordinator->type, CoordinatorKey::Type::group);
    EXPECT_EQ(translated->coordinator->id, "readers");
    kafka::OffsetCommitResponse response;
    response.topics.push_back({.name = "a",
                               .topic_id = {},
                               .partitions = {{0, ErrorCode::unknown_topic_or_partition},
                                              {2, ErrorCode::not_coordinator}}});
    auto retriable = ErrorCode::none;
    const auto reply = translated_reply<v1::OffsetCommitReply>(*translated, response, retriable);
    EXPECT_EQ(reply.offsets(1).error_code(), 16);
    EXPECT_EQ(retriable, ErrorCode::not_coordinator);
    response.topics[0].partitions.pop_back();
    translated_reply<v1::OffsetCommitReply>(*translated, response, retriable);
    EXPECT_EQ(retriable, ErrorCode::none) << "nobody makes the topic by waiting";
    response.topics[0].partitions[0].error_code = ErrorCode::stale_member_epoch;
    EXPECT_EQ(translated_reply<v1::OffsetCommitReply>(*translated, response, retriable)
                  .offsets(0)
                  .error_code(),
              static_cast<int32_t>(ErrorCode::illegal_generation));
}

TEST(KafkaTranslation, AMemberLeavesByItsId) {
    v1::LeaveGroupRequest input;
    input.set_group_id("readers");
    EXPECT_TRUE(absl::IsInvalidArgument(translate_leave_group(serialized(input)).status()))
        << "who?";
    input.set_member_id("m1");
    auto translated = translate_leave_group(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::LeaveGroupRequest>(*translated);
    EXPECT_EQ(request.group_id, "readers");
    ASSERT_EQ(request.members.size(), 1u);
    EXPECT_EQ(request.members[0].member_id, "m1");
    ASSERT_TRUE(translated->coordinator);
    EXPECT_EQ(translated->coordinator->id, "readers");

    kafka::LeaveGroupResponse response;
    response.members.push_back({.member_id = "m1"});
    EXPECT_EQ(translated_reply<v1::LeaveGroupReply>(*translated, response).error_code(), 0);
    response.members[0].error_code = ErrorCode::unknown_member_id;
    EXPECT_EQ(translated_reply<v1::LeaveGroupReply>(*translated, response).error_code(), 25);
    response.error_code = ErrorCode::not_coordinator;
    auto retriable = ErrorCode::none;
    EXPECT_EQ(translated_reply<v1::LeaveGroupReply>(*translated, response, retriable).error_code(),
              16);
    EXPECT_EQ(retriable, ErrorCode::not_coordinator);
}

TEST(KafkaTranslation, TransactionalIdSelectsTheCoordinator) {
    v1::InitProducerIdRequest input;
    auto plain = translate_init_producer_id(serialized(input));
    ASSERT_TRUE(plain.ok()) << plain.status();
    EXPECT_FALSE(kafka_request<kafka::InitProducerIdRequest>(*plain).transactional_id);
    EXPECT_FALSE(plain->coordinator);

    input.set_transactional_id("shop");
    auto translated = translate_init_producer_id(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::InitProducerIdRequest>(*translated);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.transaction_timeout_ms, 60'000);
    EXPECT_EQ(request.producer_id, -1);
    ASSERT_TRUE(translated->coordinator);
    EXPECT_EQ(translated->coordinator->type, CoordinatorKey::Type::transactional_id);
    EXPECT_EQ(translated->coordinator->id, "shop");
    input.set_transaction_timeout_ms(5000);
    EXPECT_EQ(
        kafka_request<kafka::InitProducerIdRequest>(*translate_init_producer_id(serialized(input)))
            .transaction_timeout_ms,
        5000);
}

TEST(KafkaTranslation, EndTxnReturnsTheNextEpoch) {
    v1::EndTransactionRequest input;
    input.set_transactional_id("shop");
    input.set_producer_id(7);
    input.set_producer_epoch(32'767);
    input.set_commit(true);
    auto translated = translate_end_txn(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::EndTxnRequest>(*translated);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.producer_id, 7);
    EXPECT_EQ(request.producer_epoch, 32'767);
    EXPECT_TRUE(request.committed);
    EXPECT_TRUE(translated->idempotent);

    kafka::EndTxnResponse response;
    response.producer_id = 8;
    response.producer_epoch = 0;
    const auto reply = translated_reply<v1::EndTransactionReply>(*translated, response);
    EXPECT_EQ(reply.error_code(), 0);
    EXPECT_EQ(reply.producer_id(), 8);
    EXPECT_EQ(reply.producer_epoch(), 0);
    response.error_code = ErrorCode::concurrent_transactions;
    auto retriable = ErrorCode::none;
    translated_reply<v1::EndTransactionReply>(*translated, response, retriable);
    EXPECT_EQ(retriable, ErrorCode::concurrent_transactions);

    input.set_producer_epoch(32'768);
    EXPECT_TRUE(absl::IsInvalidArgument(translate_end_txn(serialized(input)).status()));
    input.set_producer_epoch(0);
    input.clear_transactional_id();
    EXPECT_TRUE(absl::IsInvalidArgument(translate_end_txn(serialized(input)).status()));
}

TEST(KafkaTranslation, CommitWithAProducerIdRequiresATransactionalId) {
    v1::OffsetCommitRequest input;
    input.set_group_id("readers");
    input.add_offsets()->set_topic("orders");
    EXPECT_TRUE(translate_offset_commit(serialized(input)).ok());
    input.set_producer_id(7);
    EXPECT_TRUE(absl::IsInvalidArgument(translate_offset_commit(serialized(input)).status()));
}

TEST(KafkaTranslation, CommitsOffsetsInATransaction) {
    v1::OffsetCommitRequest input;
    input.set_group_id("readers");
    input.set_member_id("m1");
    input.set_generation_id(4);
    input.set_transactional_id("shop");
    input.set_producer_id(7);
    input.set_producer_epoch(3);
    auto& row = *input.add_offsets();
    row.set_topic("orders");
    row.set_partition(2);
    row.set_offset(12);
    auto translated = translate_offset_commit(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::TxnOffsetCommitRequest>(*translated);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.group_id, "readers");
    EXPECT_EQ(request.producer_id, 7);
    EXPECT_EQ(request.producer_epoch, 3);
    EXPECT_EQ(request.member_id, "m1");
    EXPECT_EQ(request.generation_id_or_member_epoch, 4);
    input.clear_member_id();
    EXPECT_EQ(
        kafka_request<kafka::TxnOffsetCommitRequest>(*translate_offset_commit(serialized(input)))
            .generation_id_or_member_epoch,
        4)
        << "it was a member once";
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].partitions[0].committed_offset, 12);
    ASSERT_TRUE(translated->coordinator);
    EXPECT_EQ(translated->coordinator->id, "readers") << "the group's, which asks the other one";

    kafka::TxnOffsetCommitResponse response;
    response.topics.push_back({"orders", {}, {{2, ErrorCode::invalid_producer_epoch}}});
    const auto reply = translated_reply<v1::OffsetCommitReply>(*translated, response);
    ASSERT_EQ(reply.offsets_size(), 1);
    EXPECT_EQ(reply.offsets(0).topic(), "orders");
    EXPECT_EQ(reply.offsets(0).error_code(), 47);
}

TEST(KafkaTranslation, CreatesATopicWithClusterDefaults) {
    v1::CreateTopicRequest input;
    input.set_name("orders");
    (*input.mutable_configs())["retention.ms"] = "1000";
    auto translated = translate_create_topic(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::CreateTopicsRequest>(*translated);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].name, "orders");
    EXPECT_EQ(request.topics[0].num_partitions, -1);
    EXPECT_EQ(request.topics[0].replication_factor, -1);
    ASSERT_EQ(request.topics[0].configs.size(), 1u);
    EXPECT_EQ(request.topics[0].configs[0].value, "1000");
    EXPECT_FALSE(translated->idempotent);

    kafka::CreateTopicsResponse response;
    response.topics.emplace_back().error_code = ErrorCode::topic_already_exists;
    response.topics[0].error_message = "topic orders exists already";
    const auto reply = translated_reply<v1::CreateTopicReply>(*translated, response);
    EXPECT_EQ(reply.error_code(), 36);
    EXPECT_EQ(reply.error_message(), "topic orders exists already");

    input.set_partitions(6);
    input.set_replication_factor(3);
    const auto sized =
        kafka_request<kafka::CreateTopicsRequest>(*translate_create_topic(serialized(input)));
    EXPECT_EQ(sized.topics[0].num_partitions, 6);
    EXPECT_EQ(sized.topics[0].replication_factor, 3);
    input.set_replication_factor(65'537);
    EXPECT_TRUE(absl::IsInvalidArgument(translate_create_topic(serialized(input)).status()));
    input.set_replication_factor(0);
    input.set_partitions(-1);
    EXPECT_TRUE(absl::IsInvalidArgument(translate_create_topic(serialized(input)).status()));
}

TEST(KafkaTranslation, ATopicIsDeletedByItsName) {
    v1::DeleteTopicRequest input;
    EXPECT_TRUE(absl::IsInvalidArgument(translate_delete_topic(serialized(input)).status()));
    input.set_name("orders");
    auto translated = translate_delete_topic(serialized(input));
    ASSERT_TRUE(translated.ok()) << translated.status();
    const auto request = kafka_request<kafka::DeleteTopicsRequest>(*translated);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].name, "orders");
    EXPECT_TRUE(request.topics[0].topic_id.is_zero());

    kafka::DeleteTopicsResponse response;
    response.responses.emplace_back().error_code = ErrorCode::unknown_topic_or_partition;
    const auto reply = translated_reply<v1::DeleteTopicReply>(*translated, response);
    EXPECT_EQ(reply.error_code(), 3);
    EXPECT_EQ(reply.error_message(), "UNKNOWN_TOPIC_OR_PARTITION");
}

TEST(KafkaTranslation, LimitsACallToAThousandTopics) {
    v1::MetadataRequest metadata;
    v1::OffsetFetchRequest offsets;
    for (int i = 0; i < 1000; ++i) {
        metadata.add_topics("t" + std::to_string(i));
        offsets.add_partitions()->set_topic("t" + std::to_string(i));
        offsets.add_partitions()->set_topic("t" + std::to_string(i));
    }
    EXPECT_TRUE(translate_metadata(serialized(metadata), {}).ok());
    EXPECT_TRUE(translate_offset_fetch(serialized(offsets)).ok()) << "each has two partitions";
    metadata.add_topics("one more");
    offsets.add_partitions()->set_topic("one more");
    EXPECT_TRUE(absl::IsInvalidArgument(translate_metadata(serialized(metadata), {}).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(translate_offset_fetch(serialized(offsets)).status()));
}

TEST(KafkaTranslation, RejectsAnIdThatWouldBeTruncated) {
    v1::OffsetCommitRequest input;
    input.set_group_id(std::string(0x7fff, 'g'));
    EXPECT_TRUE(translate_offset_commit(serialized(input)).ok());
    input.set_group_id(std::string(0x8000, 'g'));
    EXPECT_TRUE(absl::IsInvalidArgument(translate_offset_commit(serialized(input)).status()));
}

TEST(KafkaTranslation, FindsACoordinatorByKeyType) {
    TranslatedRequest translated;
    translated.frame = find_coordinator_frame({CoordinatorKey::Type::transactional_id, "shop"});
    const auto request = kafka_request<kafka::FindCoordinatorRequest>(translated);
    EXPECT_EQ(request.key, "shop");
    EXPECT_EQ(request.key_type, 1);
}

TEST(KafkaTranslation, RejectsInvalidRequests) {
    const base::Bytes garbage(3, std::byte{0xff});
    EXPECT_TRUE(absl::IsInvalidArgument(translate_metadata(garbage, {}).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(translate_init_producer_id(garbage).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(translate_offset_fetch(garbage).status()));
    v1::ListOffsetsRequest input;
    input.set_timestamp_ms(-3);
    EXPECT_TRUE(absl::IsInvalidArgument(translate_list_offsets(serialized(input)).status()));
}

}  // namespace
}  // namespace broker::rpc
