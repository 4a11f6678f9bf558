#include "client/wire/messages.h"

#include <gtest/gtest.h>

#include "proto/broker.pb.h"

/// Compares with the code that protoc generates from proto/broker.proto.
namespace client {
namespace {

namespace v1 = moldau::broker::v1;

template <class Message>
Message read(const base::Bytes& bytes) {
    Message out;
    EXPECT_TRUE(out.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())));
    EXPECT_EQ(out.GetReflection()->GetUnknownFields(out).field_count(), 0);
    return out;
}

base::Bytes serialized(const google::protobuf::Message& message) {
    base::Bytes out(message.ByteSizeLong());
    message.SerializeToArray(out.data(), static_cast<int>(out.size()));
    return out;
}

const base::Uuid kTopic{1, 2};
const std::string kTopicBytes("\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2", 16);

TEST(MessagesTest, TheBrokerCanParseRequests) {
    auto bytes = produce_head({.topic = kTopic, .timeout_ms = 500}, 5);
    for (const char c : {'b', 'a', 't', 'c', 'h'}) bytes.push_back(static_cast<std::byte>(c));
    const auto produce = read<v1::ProduceRequest>(bytes);
    EXPECT_EQ(produce.topic_id(), kTopicBytes);
    EXPECT_TRUE(produce.has_partition()) << "without it a batch is refused";
    EXPECT_EQ(produce.acks(), v1::ACKS_ALL);
    EXPECT_EQ(produce.timeout_ms(), 500);
    EXPECT_EQ(produce.batch(), "batch");
    EXPECT_EQ(produce.transactional_id(), "");
    auto of_transaction = produce_head({.topic = kTopic, .transactional_id = "billing"}, 0);
    EXPECT_EQ(read<v1::ProduceRequest>(of_transaction).transactional_id(), "billing");

    const auto fetch = read<v1::FetchStreamRequest>(
        encode({.topic = kTopic, .partition = 3, .offset = -2, .max_bytes = 100}));
    EXPECT_EQ(fetch.topic_id(), kTopicBytes);
    EXPECT_EQ(fetch.partition(), 3);
    EXPECT_EQ(fetch.offset(), -2);
    EXPECT_EQ(fetch.max_bytes(), 100);
    EXPECT_EQ(fetch.isolation(), v1::READ_COMMITTED);
    EXPECT_EQ(fetch.form(), v1::BATCHES);

    const auto metadata = read<v1::MetadataRequest>(metadata_request("orders", true));
    ASSERT_EQ(metadata.topics_size(), 1);
    EXPECT_EQ(metadata.topics(0), "orders");
    EXPECT_TRUE(metadata.allow_auto_topic_creation());

    const auto offset = read<v1::ListOffsetsRequest>(offset_request("orders", 1, 77, true));
    EXPECT_EQ(offset.partition(), 1);
    EXPECT_EQ(offset.timestamp_ms(), 77);
    EXPECT_EQ(offset.isolation(), v1::READ_COMMITTED);
}

TEST(MessagesTest, OffsetCommitAndOffsetFetchShareAnEncoding) {
    GroupPositions positions{.group = "readers",
                             .offsets = {{.topic = "orders", .partition = 2, .offset = 9}}};
    const auto commit = read<v1::OffsetCommitRequest>(encode(positions));
    EXPECT_EQ(commit.group_id(), "readers");
    ASSERT_EQ(commit.offsets_size(), 1);
    EXPECT_EQ(commit.offsets(0).topic(), "orders");
    EXPECT_EQ(commit.offsets(0).partition(), 2);
    EXPECT_EQ(commit.offsets(0).offset(), 9);
    EXPECT_EQ(commit.transactional_id(), "");
    const auto fetch = read<v1::OffsetFetchRequest>(encode(positions));
    EXPECT_EQ(fetch.partitions(0).partition(), 2);
    positions.member = {"me", 4};
    const auto member = read<v1::OffsetCommitRequest>(encode(positions, {"billing", 1000, 3}));
    EXPECT_EQ(member.member_id(), "me");
    EXPECT_EQ(member.generation_id(), 4);
    EXPECT_EQ(member.transactional_id(), "billing");
    EXPECT_EQ(member.producer_id(), 1000);
    EXPECT_EQ(member.producer_epoch(), 3);
}

TEST(MessagesTest, TransactionsBeginAndEndByTheirId) {
    const auto init = read<v1::InitProducerIdRequest>(producer_request("billing", 500));
    EXPECT_EQ(init.transactional_id(), "billing");
    EXPECT_EQ(init.transaction_timeout_ms(), 500);
    EXPECT_TRUE(producer_request().empty());
    const auto ended = read<v1::EndTransactionRequest>(end_request({"billing", 1000, 3}, true));
    EXPECT_EQ(ended.transactional_id(), "billing");
    EXPECT_EQ(ended.producer_id(), 1000);
    EXPECT_EQ(ended.producer_epoch(), 3);
    EXPECT_TRUE(ended.commit());
    v1::EndTransactionReply reply;
    reply.set_producer_id(1001);
    reply.set_producer_epoch(4);
    const auto next = read_producer_id(serialized(reply));
    ASSERT_TRUE(next.ok());
    EXPECT_EQ(next->id, 1001);
    EXPECT_EQ(next->epoch, 4);
}

TEST(MessagesTest, TopicsAreCreatedAndDeleted) {
    const auto create =
        read<v1::CreateTopicRequest>(create_request("orders", 3, 2, {{"retention.ms", "1000"}}));
    EXPECT_EQ(create.name(), "orders");
    EXPECT_EQ(create.partitions(), 3);
    EXPECT_EQ(create.replication_factor(), 2);
    EXPECT_EQ(create.configs().at("retention.ms"), "1000");
    EXPECT_EQ(read<v1::DeleteTopicRequest>(delete_request("orders")).name(), "orders");
    v1::CreateTopicReply reply;
    reply.set_error_code(36);
    EXPECT_EQ(first_error(*read_status_reply(serialized(reply))).code,
              kafka::ErrorCode::topic_already_exists);
}

TEST(MessagesTest, MembersLearnTheirPartitions) {
    const auto request = read<v1::JoinGroupRequest>(join_request("readers", {"a", "b"}, {"me", 4}));
    EXPECT_EQ(request.topics_size(), 2);
    EXPECT_EQ(request.member_id(), "me");
    v1::JoinGroupReply reply;
    reply.set_member_id("me");
    reply.set_generation_id(5);
    reply.set_revoked(true);
    reply.add_partitions()->set_topic("b");
    const auto parsed = read_join_reply(serialized(reply));
    ASSERT_TRUE(parsed.ok());
    EXPECT_EQ(parsed->member.id, "me");
    EXPECT_EQ(parsed->member.generation, 5);
    EXPECT_TRUE(parsed->revoked);
    ASSERT_EQ(parsed->partitions.size(), 1u);
    EXPECT_EQ(parsed->partitions[0].topic, "b");
}

TEST(MessagesTest, MembersLeaveByTheirId) {
    const auto request = read<v1::LeaveGroupRequest>(leave_request("readers", "me"));
    EXPECT_EQ(request.group_id(), "readers");
    EXPECT_EQ(request.member_id(), "me");
    v1::LeaveGroupReply reply;
    reply.set_error_code(25);
    EXPECT_EQ(first_error(*read_status_reply(serialized(reply))).code,
              kafka::ErrorCode::unknown_member_id);
}

TEST(MessagesTest, RepliesAreReadAsTheBrokerWritesThem) {
    v1::ProduceReply produced;
    produced.set_error_code(6);
    produced.set_error_message("moved");
    produced.set_base_offset(-1);
    produced.mutable_leader()->set_id(2);
    const auto replies = read_produce_replies(serialized(produced));
    ASSERT_TRUE(replies.ok() && replies->all.size() == 1);
    EXPECT_FALSE(replies->takes_bundles);
    const ProduceReply& produce = replies->all.front();
    EXPECT_EQ(produce.error.code, kafka::ErrorCode::not_leader_or_follower);
    EXPECT_EQ(produce.error.message, "moved");
    EXPECT_EQ(produce.base_offset, -1);
    EXPECT_EQ(produce.leader, 2);

    v1::FetchReply fetched;
    fetched.mutable_leader()->set_id(2);
    fetched.set_next_offset(30);
    fetched.set_batches("batches");
    auto& aborted = *fetched.add_aborted_transactions();
    aborted.set_producer_id(4);
    aborted.set_first_offset(20);
    const auto bytes = serialized(fetched);
    const auto fetch = read_fetch_reply(base::View(bytes));
    ASSERT_TRUE(fetch.ok());
    EXPECT_EQ(fetch->leader, 2);
    EXPECT_EQ(fetch->next_offset, 30);
    EXPECT_EQ(base::as_text(fetch->batches.in_place(7).value()), "batches");
    ASSERT_EQ(fetch->aborted.size(), 1u);
    EXPECT_EQ(fetch->aborted[0].producer_id, 4);
    EXPECT_EQ(fetch->aborted[0].first_offset, 20);

    v1::InitProducerIdReply id_reply;
    id_reply.set_producer_id(1000);
    const auto id = read_producer_id(serialized(id_reply));
    ASSERT_TRUE(id.ok());
    EXPECT_EQ(id->id, 1000);
    EXPECT_EQ(id->epoch, 0);
}

TEST(MessagesTest, MetadataHasALeaderForEachPartition) {
    v1::MetadataReply reply;
    auto& broker = *reply.add_brokers();
    broker.set_address("zero:19092");
    auto& topic = *reply.add_topics();
    topic.set_topic_id(kTopicBytes);
    for (const int partition : {1, 0}) {
        auto& row = *topic.add_partitions();
        row.set_index(partition);
        row.mutable_leader()->set_id(partition == 0 ? 0 : -1);
    }
    const auto read = read_metadata(serialized(reply));
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(read->brokers.at(0), "zero:19092");
    EXPECT_EQ(read->id, kTopic);
    EXPECT_EQ(read->leaders, (std::vector<int32_t>{0, -1}));
    EXPECT_EQ(first_error(*read).code, kafka::ErrorCode::none);

    reply.mutable_topics(0)->clear_partitions();
    reply.mutable_topics(0)->set_error_code(29);
    EXPECT_EQ(first_error(*read_metadata(serialized(reply))).code,
              kafka::ErrorCode::topic_authorization_failed);
}

TEST(MessagesTest, TheFirstFailedOffsetGivesTheError) {
    v1::OffsetFetchReply reply;
    reply.add_offsets()->set_offset(5);
    EXPECT_EQ(first_error(*read_committed(serialized(reply))).code, kafka::ErrorCode::none);
    reply.add_offsets()->set_error_code(88);
    EXPECT_EQ(first_error(*read_committed(serialized(reply))).code,
              kafka::ErrorCode::unstable_offset_commit);
    reply.set_error_code(16);
    EXPECT_EQ(first_error(*read_committed(serialized(reply))).code,
              kafka::ErrorCode::not_coordinator);
}

TEST(MessagesTest, TruncatedMessagesAreRejected) {
    v1::FetchReply reply;
    reply.set_batches(std::string(300, 'x'));
    const auto bytes = serialized(reply);
    for (size_t size = 1; size < bytes.size(); ++size)
        EXPECT_FALSE(read_fetch_reply(base::View(bytes).first(size)).ok()) << size;
    const base::Bytes group{std::byte{0x0b}};  // the deprecated group wire type
    EXPECT_FALSE(read_fetch_reply(base::View(group)).ok());
}

TEST(MessagesTest, AReplyIsTheSameInOnePieceAndInMany) {
    v1::FetchReply reply;
    reply.mutable_leader()->set_id(2);
    reply.set_next_offset(30);
    reply.set_batches("batches");
    reply.add_aborted_transactions()->set_producer_id(4);
    const auto bytes = serialized(reply);
    for (size_t at = 0; at <= bytes.size(); ++at) {
        const base::View pieces[] = {base::View(bytes).first(at), base::View(bytes).subspan(at)};
        const auto fetch = read_fetch_reply(Pieces(std::span(pieces)));
        ASSERT_TRUE(fetch.ok()) << at;
        EXPECT_EQ(fetch->leader, 2) << at;
        EXPECT_EQ(fetch->next_offset, 30) << at;
        base::Bytes batches(fetch->batches.size());
        fetch->batches.copy(batches);
        EXPECT_EQ(base::as_text(batches), "batches") << at;
        ASSERT_EQ(fetch->aborted.size(), 1u) << at;
        EXPECT_EQ(fetch->aborted[0].producer_id, 4) << at;
    }
}

}  // namespace
}  // namespace client
