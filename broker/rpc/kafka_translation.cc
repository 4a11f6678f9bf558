#include "broker/rpc/kafka_translation.h"

#include <array>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "base/endian.h"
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
#include "kafka/messages/offset_fetch.h"
#include "kafka/messages/txn_offset_commit.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;
using kafka::ErrorCode;

// Once read it takes many times the memory that it took on the wire.
constexpr size_t kMostQuestionBytes = 256 << 10;
constexpr size_t kMostTopics = 1000;
/// Less than a call without a deadline waits.
constexpr int32_t kTopicTimeoutMs = 25'000;

template <class Message>
base::Result<Message> message_in(base::View bytes) {
    Message out;
    if (bytes.size() > kMostQuestionBytes ||
        !out.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
        return base::invalid("malformed message");
    return out;
}

ErrorCode passing(int32_t code) {
    switch (const auto error = static_cast<ErrorCode>(code)) {
        case ErrorCode::leader_not_available:
        case ErrorCode::not_leader_or_follower:
        case ErrorCode::coordinator_load_in_progress:
        case ErrorCode::coordinator_not_available:
        case ErrorCode::not_coordinator:
        case ErrorCode::offset_not_available:
        case ErrorCode::concurrent_transactions:
            return error;
        default:
            return ErrorCode::none;
    }
}
template <class Reply>
ErrorCode passing_in(const Reply& reply) {
    if constexpr (requires { reply.error_code(); })
        if (const auto error = passing(reply.error_code()); error != ErrorCode::none) return error;
    if constexpr (requires { reply.offsets(); })
        for (const auto& row : reply.offsets())
            if (const auto error = passing(row.error_code()); error != ErrorCode::none)
                return error;
    return ErrorCode::none;
}

/// `reply` makes the call's reply of Kafka's response.
template <class Response, class Request, class Reply>
KafkaQuestion question(const Request& request, kafka::Version version, Reply reply) {
    KafkaQuestion out;
    out.request = kafka::encode_request(0, "grpc", request, version).bytes;
    out.tell = [version,
                reply = std::move(reply)](base::View bytes) -> base::Result<KafkaQuestion::Told> {
        ASSIGN_OR_RETURN(const Response response, kafka::decode_response<Response>(bytes, version));
        const auto told = reply(response);
        KafkaQuestion::Told out{.reply = base::Bytes(told.ByteSizeLong()),
                                .passing = passing_in(told)};
        told.SerializeToArray(out.reply.data(), static_cast<int>(out.reply.size()));
        return out;
    };
    return out;
}
template <class Response, class Request, class Reply>
KafkaQuestion question(CoordinatorOf coordinator, const Request& request, kafka::Version version,
                       Reply reply) {
    auto out = question<Response>(request, version, std::move(reply));
    out.coordinator = std::move(coordinator);
    return out;
}

template <class Row>
void put_error(Row& row, ErrorCode code, const std::optional<std::string>& why = std::nullopt) {
    row.set_error_code(static_cast<int32_t>(code));
    if (code != ErrorCode::none)
        row.set_error_message(why.value_or("").empty() ? std::string(kafka::name(code)) : *why);
}

v1::TopicMetadata topic_metadata(const kafka::MetadataResponse::MetadataResponseTopic& topic) {
    v1::TopicMetadata out;
    std::array<std::byte, 16> id;
    base::store_be(id.data(), topic.topic_id.hi);
    base::store_be(id.data() + 8, topic.topic_id.lo);
    out.set_name(topic.name.value_or(""));
    out.set_topic_id(id.data(), id.size());
    put_error(out, topic.error_code);
    for (const auto& partition : topic.partitions) {
        auto& row = *out.add_partitions();
        row.set_index(partition.partition_index);
        row.mutable_leader()->set_id(partition.leader_id);
        row.mutable_leader()->set_epoch(partition.leader_epoch);
    }
    return out;
}

/// The rows of one topic together, as Kafka has them: `put` adds a row to its topic.
template <class Topic, class Rows, class Put>
base::Result<std::vector<Topic>> by_topic(const Rows& rows, Put put) {
    std::map<std::string, Topic> topics;
    for (const auto& row : rows) {
        auto& topic = topics[row.topic()];
        topic.name = row.topic();
        put(topic, row);
    }
    RETURN_IF_ERROR(check_topic_count(topics.size()));
    std::vector<Topic> out;
    for (auto& [name, topic] : topics) out.push_back(std::move(topic));
    return out;
}

/// The producer of a transaction, as it names itself.
template <class Asked, class Request>
base::Status put_producer(const Asked& asked, Request& request) {
    if (asked.transactional_id().empty()) return base::invalid("transactional_id is required");
    RETURN_IF_ERROR(check_text(asked.transactional_id()));
    constexpr int32_t most = std::numeric_limits<int16_t>::max();
    if (asked.producer_epoch() < 0 || asked.producer_epoch() > most)
        return base::invalid("producer_epoch must be from 0 to " + std::to_string(most));
    request.transactional_id = asked.transactional_id();
    request.producer_id = asked.producer_id();
    request.producer_epoch = static_cast<int16_t>(asked.producer_epoch());
    return base::ok();
}
template <class Reply, class Response>
Reply reply_with_producer(const Response& response) {
    Reply out;
    put_error(out, response.error_code);
    out.set_producer_id(response.producer_id);
    out.set_producer_epoch(response.producer_epoch);
    return out;
}

/// Of both kinds: by itself, or in a transaction.
template <class Request>
base::Result<Request> commit_of(const v1::OffsetCommitRequest& asked) {
    RETURN_IF_ERROR(check_text(asked.group_id()));
    RETURN_IF_ERROR(check_text(asked.member_id()));
    Request out;
    out.group_id = asked.group_id();
    out.member_id = asked.member_id();
    // Who lost its place has no id any more, and must not pass for a consumer without a group.
    if (!asked.member_id().empty() || asked.generation_id() > 0)
        out.generation_id_or_member_epoch = asked.generation_id();
    using Topic = typename decltype(out.topics)::value_type;
    const auto put = [](Topic& topic, const v1::GroupOffset& row) {
        topic.partitions.push_back(
            {.partition_index = row.partition(), .committed_offset = row.offset()});
    };
    ASSIGN_OR_RETURN(out.topics, by_topic<Topic>(asked.offsets(), put));
    return out;
}
template <class Response>
v1::OffsetCommitReply commit_reply(const Response& response) {
    v1::OffsetCommitReply out;
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) {
            auto& row = *out.add_offsets();
            row.set_topic(topic.name);
            row.set_partition(partition.partition_index);
            put_error(row, partition.error_code);
        }
    return out;
}

/// Of a request for one topic, which is not repeated: what the first one did would be an error of
/// the second.
template <class Reply, class Response, class Request, class Row>
KafkaQuestion topic_question(const Request& request, std::vector<Row> Response::*rows) {
    auto out =
        question<Response>(request, Request::api.versions.to, [rows](const Response& response) {
            Reply out;
            if ((response.*rows).empty()) put_error(out, ErrorCode::unknown_server_error);
            else put_error(out, (response.*rows)[0].error_code, (response.*rows)[0].error_message);
            return out;
        });
    out.repeatable = false;
    return out;
}

}  // namespace

base::Status check_topic_count(size_t count) {
    return count <= kMostTopics ? base::ok()
                                : base::invalid("a call may name at most " +
                                                std::to_string(kMostTopics) + " topics");
}

base::Status check_text(std::string_view text) {
    // What is longer would be cut, and then be the id of somebody else.
    constexpr size_t most = 0x7fff;
    return text.size() <= most
               ? base::ok()
               : base::invalid("a text may have at most " + std::to_string(most) + " bytes");
}

base::Bytes ask_for(const CoordinatorOf& coordinator) {
    kafka::FindCoordinatorRequest request;
    request.key = coordinator.id;
    request.key_type = static_cast<int8_t>(coordinator.type);
    return kafka::encode_request(0, "grpc", request, 3).bytes;
}

base::Result<KafkaQuestion> ask_metadata(base::View message,
                                         std::map<base::BrokerId, std::string> brokers) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::MetadataRequest>(message));
    RETURN_IF_ERROR(check_topic_count(static_cast<size_t>(asked.topics_size())));
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = asked.allow_auto_topic_creation();
    for (const auto& name : asked.topics())
        request.topics->push_back({.topic_id = {}, .name = name});
    return question<kafka::MetadataResponse>(
        request, 12, [brokers = std::move(brokers)](const kafka::MetadataResponse& response) {
            v1::MetadataReply out;
            for (const auto& [id, address] : brokers) {
                auto& row = *out.add_brokers();
                row.set_id(id.value);
                row.set_address(address);
            }
            for (const auto& topic : response.topics) *out.add_topics() = topic_metadata(topic);
            return out;
        });
}

base::Result<KafkaQuestion> ask_producer_id(base::View message) {
    constexpr int32_t default_timeout_ms = 60'000;
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::InitProducerIdRequest>(message));
    const auto& id = asked.transactional_id();
    RETURN_IF_ERROR(check_text(id));
    kafka::InitProducerIdRequest request;
    request.transactional_id.reset();
    if (!id.empty()) {
        request.transactional_id = id;
        request.transaction_timeout_ms = asked.transaction_timeout_ms() == 0
                                             ? default_timeout_ms
                                             : asked.transaction_timeout_ms();
    }
    auto out = question<kafka::InitProducerIdResponse>(
        request, 4, [](const kafka::InitProducerIdResponse& response) {
            return reply_with_producer<v1::InitProducerIdReply>(response);
        });
    if (!id.empty()) out.coordinator = CoordinatorOf{CoordinatorOf::Type::transactional_id, id};
    return out;
}

base::Result<KafkaQuestion> ask_end(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::EndTransactionRequest>(message));
    kafka::EndTxnRequest request;
    RETURN_IF_ERROR(put_producer(asked, request));
    request.committed = asked.commit();
    // From version 5 on each end has an epoch of its own (KIP-890), by which a repeated one is
    // known.
    return question<kafka::EndTxnResponse>(
        {CoordinatorOf::Type::transactional_id, asked.transactional_id()}, request, 5,
        [](const kafka::EndTxnResponse& response) {
            return reply_with_producer<v1::EndTransactionReply>(response);
        });
}

base::Result<KafkaQuestion> ask_offset(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::ListOffsetsRequest>(message));
    if (asked.timestamp_ms() < -2)
        return base::invalid("timestamp_ms must be at least -2, the oldest record");
    if (!v1::Isolation_IsValid(asked.isolation())) return base::invalid("unknown isolation");
    kafka::ListOffsetsRequest request;
    request.replica_id = -1;
    request.isolation_level = static_cast<int8_t>(asked.isolation());
    auto& topic = request.topics.emplace_back();
    topic.name = asked.topic();
    topic.partitions.push_back(
        {.partition_index = asked.partition(), .timestamp = asked.timestamp_ms()});
    return question<kafka::ListOffsetsResponse>(
        request, 7, [](const kafka::ListOffsetsResponse& response) {
            v1::ListOffsetsReply out;
            if (response.topics.empty() || response.topics[0].partitions.empty()) {
                put_error(out, ErrorCode::unknown_server_error);
                return out;
            }
            const auto& found = response.topics[0].partitions[0];
            put_error(out, found.error_code);
            out.set_offset(found.offset);
            out.set_timestamp_ms(found.timestamp);
            return out;
        });
}

kafka::LeaveGroupRequest leave_request(std::string group, std::string member_id) {
    kafka::LeaveGroupRequest out;
    out.group_id = std::move(group);
    out.members.push_back({.member_id = std::move(member_id),
                           .group_instance_id = std::nullopt,
                           .reason = "its gRPC client has gone"});
    return out;
}

base::Result<KafkaQuestion> ask_left(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::LeaveGroupRequest>(message));
    if (asked.member_id().empty()) return base::invalid("member_id is required");
    RETURN_IF_ERROR(check_text(asked.group_id()));
    RETURN_IF_ERROR(check_text(asked.member_id()));
    return question<kafka::LeaveGroupResponse>(
        {.id = asked.group_id()}, leave_request(asked.group_id(), asked.member_id()), 5,
        [](const kafka::LeaveGroupResponse& response) {
            v1::LeaveGroupReply out;
            const bool of_group = response.error_code != ErrorCode::none;
            put_error(out, of_group || response.members.empty() ? response.error_code
                                                                : response.members[0].error_code);
            return out;
        });
}

base::Result<KafkaQuestion> ask_commit(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::OffsetCommitRequest>(message));
    if (asked.transactional_id().empty()) {
        // The offsets would take effect at once, and outlive an abort.
        if (asked.producer_id() > 0 || asked.producer_epoch() > 0)
            return base::invalid("producer_id and producer_epoch require a transactional_id");
        ASSIGN_OR_RETURN(const auto request, commit_of<kafka::OffsetCommitRequest>(asked));
        return question<kafka::OffsetCommitResponse>({.id = asked.group_id()}, request, 8,
                                                     commit_reply<kafka::OffsetCommitResponse>);
    }
    ASSIGN_OR_RETURN(auto request, commit_of<kafka::TxnOffsetCommitRequest>(asked));
    RETURN_IF_ERROR(put_producer(asked, request));
    // From version 5 on it adds the group to the transaction.
    return question<kafka::TxnOffsetCommitResponse>({.id = asked.group_id()}, request, 5,
                                                    commit_reply<kafka::TxnOffsetCommitResponse>);
}

base::Result<KafkaQuestion> ask_committed(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::OffsetFetchRequest>(message));
    RETURN_IF_ERROR(check_text(asked.group_id()));
    kafka::OffsetFetchRequest request;
    request.group_id = asked.group_id();
    request.require_stable = true;
    using Topic = kafka::OffsetFetchRequest::OffsetFetchRequestTopic;
    const auto put = [](Topic& topic, const v1::GroupOffset& row) {
        topic.partition_indexes.push_back(row.partition());
    };
    ASSIGN_OR_RETURN(request.topics, by_topic<Topic>(asked.partitions(), put));
    return question<kafka::OffsetFetchResponse>(
        {.id = asked.group_id()}, request, 7, [](const kafka::OffsetFetchResponse& response) {
            v1::OffsetFetchReply out;
            put_error(out, response.error_code);
            for (const auto& topic : response.topics)
                for (const auto& partition : topic.partitions) {
                    auto& row = *out.add_offsets();
                    row.set_topic(topic.name);
                    row.set_partition(partition.partition_index);
                    row.set_offset(partition.committed_offset);
                    put_error(row, partition.error_code);
                }
            return out;
        });
}

base::Result<KafkaQuestion> ask_new_topic(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::CreateTopicRequest>(message));
    if (asked.name().empty()) return base::invalid("name is required");
    if (asked.partitions() < 0) return base::invalid("partitions must not be negative");
    constexpr int32_t most_replicas = std::numeric_limits<int16_t>::max();
    if (asked.replication_factor() < 0 || asked.replication_factor() > most_replicas)
        return base::invalid("replication_factor must be from 0 to " +
                             std::to_string(most_replicas));
    kafka::CreateTopicsRequest request;
    request.timeout_ms = kTopicTimeoutMs;
    auto& topic = request.topics.emplace_back();
    topic.name = asked.name();
    topic.num_partitions = asked.partitions() == 0 ? -1 : asked.partitions();
    topic.replication_factor =
        asked.replication_factor() == 0 ? -1 : static_cast<int16_t>(asked.replication_factor());
    for (const auto& [name, value] : asked.configs()) {
        RETURN_IF_ERROR(check_text(name));
        RETURN_IF_ERROR(check_text(value));
        topic.configs.push_back({name, value});
    }
    return topic_question<v1::CreateTopicReply>(request, &kafka::CreateTopicsResponse::topics);
}

base::Result<KafkaQuestion> ask_deleted_topic(base::View message) {
    ASSIGN_OR_RETURN(const auto asked, message_in<v1::DeleteTopicRequest>(message));
    if (asked.name().empty()) return base::invalid("name is required");
    kafka::DeleteTopicsRequest request;
    request.timeout_ms = kTopicTimeoutMs;
    request.topics.push_back({.name = asked.name(), .topic_id = {}});
    return topic_question<v1::DeleteTopicReply>(request, &kafka::DeleteTopicsResponse::responses);
}

}  // namespace broker::rpc
