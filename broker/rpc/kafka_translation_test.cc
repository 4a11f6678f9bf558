#include "broker/rpc/kafka_translation.h"

#include <gtest/gtest.h>

#include "kafka/header.h"
#include "kafka/messages/create_topics.h"
#include "kafka/messages/delete_topics.h"
#include "kafka/messages/end_txn.h"
#include "kafka/messages/find_coordinator.h"
#include "kafka/messages/init_producer_id.h"
#include "kafka/messages/leave_group.h"
#include "kafka/messages/list_offsets.h"
#include "kafka/messages/metadata.h"
#include "kafka/messages/offset_commit.h"
#include "kafka/messages/txn_offset_commit.h"
#include "proto/broker.pb.h"

namespace broker::rpc {
namespace {

namespace v1 = moldau::broker::v1;
using kafka::ErrorCode;

template <class Message>
base::Bytes bytes_in(const Message& message) {
    base::Bytes out(message.ByteSizeLong());
    message.SerializeToArray(out.data(), static_cast<int>(out.size()));
    return out;
}

/// What the broker is asked.
template <class Request>
Request request_in(const KafkaQuestion& question) {
    const auto frame = base::View(question.request).subspan(kafka::frame_size_bytes);
    const auto head = kafka::read_request(frame);
    EXPECT_TRUE(head.ok()) << head.status();
    auto request = kafka::decode<Request>(head->body, head->header.api_version);
    EXPECT_TRUE(request.ok()) << request.status();
    return *std::move(request);
}

/// What the client is told of that response, and the error in it that may soon be over.
template <class Reply, class Response>
Reply told(KafkaQuestion& question, const Response& response, ErrorCode& passing) {
    const auto frame = base::View(question.request).subspan(kafka::frame_size_bytes);
    const auto version = kafka::read_request(frame)->header.api_version;
    const auto bytes = kafka::encode_response(0, response, version).bytes;
    const auto told = question.tell(base::View(bytes).subspan(kafka::frame_size_bytes));
    EXPECT_TRUE(told.ok()) << told.status();
    passing = told->passing;
    Reply out;
    EXPECT_TRUE(out.ParseFromArray(told->reply.data(), static_cast<int>(told->reply.size())));
    return out;
}

template <class Reply, class Response>
Reply told(KafkaQuestion& question, const Response& response) {
    auto passing = ErrorCode::none;
    return told<Reply>(question, response, passing);
}

TEST(KafkaQuestions, MetadataTellsLeadersAndWhereBrokersTakeCalls) {
    v1::MetadataRequest asked;
    asked.add_topics("orders");
    const std::map<base::BrokerId, std::string> brokers{{base::BrokerId{2}, "two:19092"}};
    auto question = ask_metadata(bytes_in(asked), brokers);
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::MetadataRequest>(*question);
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
    const auto reply = told<v1::MetadataReply>(*question, response);
    ASSERT_EQ(reply.brokers_size(), 1);
    EXPECT_EQ(reply.brokers(0).address(), "two:19092");
    ASSERT_EQ(reply.topics_size(), 1);
    EXPECT_EQ(reply.topics(0).topic_id(), std::string("\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2", 16));
    EXPECT_EQ(reply.topics(0).partitions(0).index(), 3);
    EXPECT_EQ(reply.topics(0).partitions(0).leader().id(), 2);
    EXPECT_EQ(reply.topics(0).partitions(0).leader().epoch(), 7);
}

TEST(KafkaQuestions, APointInTimeIsAskedAsAConsumerDoes) {
    v1::ListOffsetsRequest asked;
    asked.set_topic("orders");
    asked.set_partition(4);
    asked.set_timestamp_ms(1000);
    asked.set_isolation(v1::READ_COMMITTED);
    auto question = ask_offset(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::ListOffsetsRequest>(*question);
    EXPECT_EQ(request.replica_id, -1);
    EXPECT_EQ(request.isolation_level, 1);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].partitions[0].partition_index, 4);
    EXPECT_EQ(request.topics[0].partitions[0].timestamp, 1000);

    kafka::ListOffsetsResponse response;
    response.topics.emplace_back().partitions.push_back(
        {.error_code = ErrorCode::not_leader_or_follower});
    auto passing = ErrorCode::none;
    const auto reply = told<v1::ListOffsetsReply>(*question, response, passing);
    EXPECT_EQ(reply.error_code(), 6);
    EXPECT_EQ(reply.error_message(), "NOT_LEADER_OR_FOLLOWER");
    EXPECT_EQ(passing, ErrorCode::not_leader_or_follower);
}

TEST(KafkaQuestions, PositionsAreCommittedByTopic) {
    v1::OffsetCommitRequest asked;
    asked.set_group_id("readers");
    const std::pair<const char*, int> rows[] = {{"a", 0}, {"b", 1}, {"a", 2}};
    for (const auto& [topic, partition] : rows) {
        auto& row = *asked.add_offsets();
        row.set_topic(topic);
        row.set_partition(partition);
        row.set_offset(10 + partition);
    }
    auto question = ask_commit(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::OffsetCommitRequest>(*question);
    EXPECT_EQ(request.group_id, "readers");
    EXPECT_EQ(request.generation_id_or_member_epoch, -1);
    ASSERT_EQ(request.topics.size(), 2u);
    ASSERT_EQ(request.topics[0].partitions.size(), 2u);
    EXPECT_EQ(request.topics[0].partitions[1].committed_offset, 12);
    EXPECT_EQ(request.topics[1].name, "b");

    ASSERT_TRUE(question->coordinator);
    EXPECT_EQ(question->coordinator->type, CoordinatorOf::Type::group);
    EXPECT_EQ(question->coordinator->id, "readers");
    kafka::OffsetCommitResponse response;
    response.topics.push_back({.name = "a",
                               .topic_id = {},
                               .partitions = {{0, ErrorCode::unknown_topic_or_partition},
                                              {2, ErrorCode::not_coordinator}}});
    auto passing = ErrorCode::none;
    const auto reply = told<v1::OffsetCommitReply>(*question, response, passing);
    EXPECT_EQ(reply.offsets(1).error_code(), 16);
    EXPECT_EQ(passing, ErrorCode::not_coordinator);
    response.topics[0].partitions.pop_back();
    told<v1::OffsetCommitReply>(*question, response, passing);
    EXPECT_EQ(passing, ErrorCode::none) << "nobody makes the topic by waiting";
}

TEST(KafkaQuestions, AMemberLeavesByItsId) {
    v1::LeaveGroupRequest asked;
    asked.set_group_id("readers");
    EXPECT_TRUE(absl::IsInvalidArgument(ask_left(bytes_in(asked)).status())) << "who?";
    asked.set_member_id("m1");
    auto question = ask_left(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::LeaveGroupRequest>(*question);
    EXPECT_EQ(request.group_id, "readers");
    ASSERT_EQ(request.members.size(), 1u);
    EXPECT_EQ(request.members[0].member_id, "m1");
    ASSERT_TRUE(question->coordinator);
    EXPECT_EQ(question->coordinator->id, "readers");

    kafka::LeaveGroupResponse response;
    response.members.push_back({.member_id = "m1"});
    EXPECT_EQ(told<v1::LeaveGroupReply>(*question, response).error_code(), 0);
    response.members[0].error_code = ErrorCode::unknown_member_id;
    EXPECT_EQ(told<v1::LeaveGroupReply>(*question, response).error_code(), 25);
    response.error_code = ErrorCode::not_coordinator;
    auto passing = ErrorCode::none;
    EXPECT_EQ(told<v1::LeaveGroupReply>(*question, response, passing).error_code(), 16);
    EXPECT_EQ(passing, ErrorCode::not_coordinator);
}

TEST(KafkaQuestions, AProducerIsTransactionalByItsId) {
    v1::InitProducerIdRequest asked;
    auto plain = ask_producer_id(bytes_in(asked));
    ASSERT_TRUE(plain.ok()) << plain.status();
    EXPECT_FALSE(request_in<kafka::InitProducerIdRequest>(*plain).transactional_id);
    EXPECT_FALSE(plain->coordinator);

    asked.set_transactional_id("shop");
    auto question = ask_producer_id(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::InitProducerIdRequest>(*question);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.transaction_timeout_ms, 60'000);
    EXPECT_EQ(request.producer_id, -1);
    ASSERT_TRUE(question->coordinator);
    EXPECT_EQ(question->coordinator->type, CoordinatorOf::Type::transactional_id);
    EXPECT_EQ(question->coordinator->id, "shop");
    asked.set_transaction_timeout_ms(5000);
    EXPECT_EQ(request_in<kafka::InitProducerIdRequest>(*ask_producer_id(bytes_in(asked)))
                  .transaction_timeout_ms,
              5000);
}

TEST(KafkaQuestions, TheEndOfATransactionHasTheNextEpoch) {
    v1::EndTransactionRequest asked;
    asked.set_transactional_id("shop");
    asked.set_producer_id(7);
    asked.set_producer_epoch(32'767);
    asked.set_commit(true);
    auto question = ask_end(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::EndTxnRequest>(*question);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.producer_id, 7);
    EXPECT_EQ(request.producer_epoch, 32'767);
    EXPECT_TRUE(request.committed);
    EXPECT_TRUE(question->repeatable);

    kafka::EndTxnResponse response;
    response.producer_id = 8;
    response.producer_epoch = 0;
    const auto reply = told<v1::EndTransactionReply>(*question, response);
    EXPECT_EQ(reply.error_code(), 0);
    EXPECT_EQ(reply.producer_id(), 8);
    EXPECT_EQ(reply.producer_epoch(), 0);
    response.error_code = ErrorCode::concurrent_transactions;
    auto passing = ErrorCode::none;
    told<v1::EndTransactionReply>(*question, response, passing);
    EXPECT_EQ(passing, ErrorCode::concurrent_transactions);

    asked.set_producer_epoch(32'768);
    EXPECT_TRUE(absl::IsInvalidArgument(ask_end(bytes_in(asked)).status()));
    asked.set_producer_epoch(0);
    asked.clear_transactional_id();
    EXPECT_TRUE(absl::IsInvalidArgument(ask_end(bytes_in(asked)).status()));
}

TEST(KafkaQuestions, ACommitOfAProducerRequiresItsTransactionalId) {
    v1::OffsetCommitRequest asked;
    asked.set_group_id("readers");
    asked.add_offsets()->set_topic("orders");
    EXPECT_TRUE(ask_commit(bytes_in(asked)).ok());
    asked.set_producer_id(7);
    EXPECT_TRUE(absl::IsInvalidArgument(ask_commit(bytes_in(asked)).status()));
}

TEST(KafkaQuestions, PositionsAreCommittedInATransaction) {
    v1::OffsetCommitRequest asked;
    asked.set_group_id("readers");
    asked.set_member_id("m1");
    asked.set_generation_id(4);
    asked.set_transactional_id("shop");
    asked.set_producer_id(7);
    asked.set_producer_epoch(3);
    auto& row = *asked.add_offsets();
    row.set_topic("orders");
    row.set_partition(2);
    row.set_offset(12);
    auto question = ask_commit(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::TxnOffsetCommitRequest>(*question);
    EXPECT_EQ(request.transactional_id, "shop");
    EXPECT_EQ(request.group_id, "readers");
    EXPECT_EQ(request.producer_id, 7);
    EXPECT_EQ(request.producer_epoch, 3);
    EXPECT_EQ(request.member_id, "m1");
    EXPECT_EQ(request.generation_id_or_member_epoch, 4);
    asked.clear_member_id();
    EXPECT_EQ(request_in<kafka::TxnOffsetCommitRequest>(*ask_commit(bytes_in(asked)))
                  .generation_id_or_member_epoch,
              4)
        << "it was a member once";
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].partitions[0].committed_offset, 12);
    ASSERT_TRUE(question->coordinator);
    EXPECT_EQ(question->coordinator->id, "readers") << "the group's, which asks the other one";

    kafka::TxnOffsetCommitResponse response;
    response.topics.push_back({"orders", {}, {{2, ErrorCode::invalid_producer_epoch}}});
    const auto reply = told<v1::OffsetCommitReply>(*question, response);
    ASSERT_EQ(reply.offsets_size(), 1);
    EXPECT_EQ(reply.offsets(0).topic(), "orders");
    EXPECT_EQ(reply.offsets(0).error_code(), 47);
}

TEST(KafkaQuestions, ATopicIsMadeByTheClustersDefaults) {
    v1::CreateTopicRequest asked;
    asked.set_name("orders");
    (*asked.mutable_configs())["retention.ms"] = "1000";
    auto question = ask_new_topic(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::CreateTopicsRequest>(*question);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].name, "orders");
    EXPECT_EQ(request.topics[0].num_partitions, -1);
    EXPECT_EQ(request.topics[0].replication_factor, -1);
    ASSERT_EQ(request.topics[0].configs.size(), 1u);
    EXPECT_EQ(request.topics[0].configs[0].value, "1000");
    EXPECT_FALSE(question->repeatable);

    kafka::CreateTopicsResponse response;
    response.topics.emplace_back().error_code = ErrorCode::topic_already_exists;
    response.topics[0].error_message = "topic orders exists already";
    const auto reply = told<v1::CreateTopicReply>(*question, response);
    EXPECT_EQ(reply.error_code(), 36);
    EXPECT_EQ(reply.error_message(), "topic orders exists already");

    asked.set_partitions(6);
    asked.set_replication_factor(3);
    const auto sized = request_in<kafka::CreateTopicsRequest>(*ask_new_topic(bytes_in(asked)));
    EXPECT_EQ(sized.topics[0].num_partitions, 6);
    EXPECT_EQ(sized.topics[0].replication_factor, 3);
    asked.set_replication_factor(65'537);
    EXPECT_TRUE(absl::IsInvalidArgument(ask_new_topic(bytes_in(asked)).status()));
    asked.set_replication_factor(0);
    asked.set_partitions(-1);
    EXPECT_TRUE(absl::IsInvalidArgument(ask_new_topic(bytes_in(asked)).status()));
}

TEST(KafkaQuestions, ATopicIsDeletedByItsName) {
    v1::DeleteTopicRequest asked;
    EXPECT_TRUE(absl::IsInvalidArgument(ask_deleted_topic(bytes_in(asked)).status()));
    asked.set_name("orders");
    auto question = ask_deleted_topic(bytes_in(asked));
    ASSERT_TRUE(question.ok()) << question.status();
    const auto request = request_in<kafka::DeleteTopicsRequest>(*question);
    ASSERT_EQ(request.topics.size(), 1u);
    EXPECT_EQ(request.topics[0].name, "orders");
    EXPECT_TRUE(request.topics[0].topic_id.is_zero());

    kafka::DeleteTopicsResponse response;
    response.responses.emplace_back().error_code = ErrorCode::unknown_topic_or_partition;
    const auto reply = told<v1::DeleteTopicReply>(*question, response);
    EXPECT_EQ(reply.error_code(), 3);
    EXPECT_EQ(reply.error_message(), "UNKNOWN_TOPIC_OR_PARTITION");
}

TEST(KafkaQuestions, ACallNamesAThousandTopicsAtMost) {
    v1::MetadataRequest metadata;
    v1::OffsetFetchRequest offsets;
    for (int i = 0; i < 1000; ++i) {
        metadata.add_topics("t" + std::to_string(i));
        offsets.add_partitions()->set_topic("t" + std::to_string(i));
        offsets.add_partitions()->set_topic("t" + std::to_string(i));
    }
    EXPECT_TRUE(ask_metadata(bytes_in(metadata), {}).ok());
    EXPECT_TRUE(ask_committed(bytes_in(offsets)).ok()) << "each has two partitions";
    metadata.add_topics("one more");
    offsets.add_partitions()->set_topic("one more");
    EXPECT_TRUE(absl::IsInvalidArgument(ask_metadata(bytes_in(metadata), {}).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(ask_committed(bytes_in(offsets)).status()));
}

TEST(KafkaQuestions, AnIdThatWouldBeCutIsRefused) {
    v1::OffsetCommitRequest asked;
    asked.set_group_id(std::string(0x7fff, 'g'));
    EXPECT_TRUE(ask_commit(bytes_in(asked)).ok());
    asked.set_group_id(std::string(0x8000, 'g'));
    EXPECT_TRUE(absl::IsInvalidArgument(ask_commit(bytes_in(asked)).status()));
}

TEST(KafkaQuestions, ACoordinatorIsLookedForByItsType) {
    KafkaQuestion question;
    question.request = ask_for({CoordinatorOf::Type::transactional_id, "shop"});
    const auto request = request_in<kafka::FindCoordinatorRequest>(question);
    EXPECT_EQ(request.key, "shop");
    EXPECT_EQ(request.key_type, 1);
}

TEST(KafkaQuestions, WhatMakesNoSenseIsRefused) {
    const base::Bytes nonsense(3, std::byte{0xff});
    EXPECT_TRUE(absl::IsInvalidArgument(ask_metadata(nonsense, {}).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(ask_producer_id(nonsense).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(ask_committed(nonsense).status()));
    v1::ListOffsetsRequest asked;
    asked.set_timestamp_ms(-3);
    EXPECT_TRUE(absl::IsInvalidArgument(ask_offset(bytes_in(asked)).status()));
}

}  // namespace
}  // namespace broker::rpc
