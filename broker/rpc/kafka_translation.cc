#include "broker/rpc/kafka_translation.h"

#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "broker/peers/proto_messages.h"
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
#include "common/kafka/messages/offset_fetch.h"
#include "common/kafka/messages/txn_offset_commit.h"
#include "proto/broker.pb.h"

namespace broker::rpc {

namespace {

namespace v1 = moldau::broker::v1;
using kafka::ErrorCode;

// A parsed message takes many times its size on the wire.
constexpr size_t kMaxTranslatedBytes = 256 << 10;
constexpr size_t kMaxTopicsPerCall = 1000;
/// Shorter than the timeout of a call without a deadline.
constexpr int32_t kTopicTimeoutMs = 25'000;

template <class Message>
base::Result<Message> parse_call(base::View bytes) {
    return parse_proto<Message>(bytes, kMaxTranslatedBytes);
}

ErrorCode retriable_or_none(int32_t code) {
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
ErrorCode find_retriable_error(const Reply& reply) {
    if constexpr (requires { reply.error_code(); })
        if (const auto error = retriable_or_none(reply.error_code()); error != ErrorCode::none)
            return error;
    if constexpr (requires { reply.offsets(); })
        for (const auto& row : reply.offsets())
            if (const auto error = retriable_or_none(row.error_code()); error != ErrorCode::none)
                return error;
    return ErrorCode::none;
}

/// `make_reply` converts the Kafka response into the gRPC reply.
template <class Response, class Request, class MakeReply>
TranslatedRequest make_translation(const Request& request, kafka::Version version,
                                   MakeReply make_reply) {
    TranslatedRequest out;
    out.frame = kafka::encode_request(0, "grpc", request, version).bytes;
    out.translate_response = [version, make_reply = std::move(make_reply)](
                                 base::View bytes) -> base::Result<TranslatedReply> {
        ASSIGN_OR_RETURN(const Response response, kafka::decode_response<Response>(bytes, version));
        const auto proto = make_reply(response);
        return TranslatedReply{serialize_proto(proto), find_retriable_error(proto)};
    };
    return out;
}
template <class Response, class Request, class MakeReply>
// NOLINTNEXTLINE(performance-unnecessary-value-param): the check misses the move in a template.
TranslatedRequest make_translation(CoordinatorKey coordinator, const Request& request,
                                   kafka::Version version, MakeReply make_reply) {
    auto out = make_translation<Response>(request, version, std::move(make_reply));
    out.coordinator = std::move(coordinator);
    return out;
}

v1::TopicMetadata topic_metadata(const kafka::MetadataResponse::MetadataResponseTopic& topic) {
    v1::TopicMetadata out;
    const auto id = uuid_bytes(topic.topic_id);
    out.set_name(topic.name.value_or(""));
    out.set_topic_id(id.data(), id.size());
    set_reply_error(out, topic.error_code);
    for (const auto& partition : topic.partitions) {
        auto& row = *out.add_partitions();
        row.set_index(partition.partition_index);
        row.mutable_leader()->set_id(partition.leader_id);
        row.mutable_leader()->set_epoch(partition.leader_epoch);
    }
    return out;
}

/// Groups rows by topic, as Kafka's requests do. `add_row` adds a row to its topic.
template <class Topic, class Rows, class AddRow>
base::Result<std::vector<Topic>> group_by_topic(const Rows& rows, AddRow add_row) {
    std::map<std::string, Topic> topics;
    for (const auto& row : rows) {
        auto& topic = topics[row.topic()];
        topic.name = row.topic();
        add_row(topic, row);
    }
    RETURN_IF_ERROR(check_topic_count(topics.size()));
    std::vector<Topic> out;
    for (auto& [name, topic] : topics) out.push_back(std::move(topic));
    return out;
}

/// Validates the transactional id, producer id and epoch, and copies them into `request`.
template <class Input, class Request>
base::Status copy_producer(const Input& input, Request& request) {
    if (input.transactional_id().empty()) return base::invalid("transactional_id is required");
    RETURN_IF_ERROR(check_string_length(input.transactional_id()));
    constexpr int32_t max_epoch = std::numeric_limits<int16_t>::max();
    if (input.producer_epoch() < 0 || input.producer_epoch() > max_epoch)
        return base::invalid("producer_epoch must be from 0 to " + std::to_string(max_epoch));
    request.transactional_id = input.transactional_id();
    request.producer_id = input.producer_id();
    request.producer_epoch = static_cast<int16_t>(input.producer_epoch());
    return base::ok();
}
template <class Reply, class Response>
Reply reply_with_producer(const Response& response) {
    Reply out;
    set_reply_error(out, response.error_code);
    out.set_producer_id(response.producer_id);
    out.set_producer_epoch(response.producer_epoch);
    return out;
}

/// Builds an OffsetCommit or a TxnOffsetCommit request.
template <class Request>
base::Result<Request> commit_request(const v1::OffsetCommitRequest& input) {
    RETURN_IF_ERROR(check_string_length(input.group_id()));
    RETURN_IF_ERROR(check_string_length(input.member_id()));
    Request out;
    out.group_id = input.group_id();
    out.member_id = input.member_id();
    // An evicted member has no id, but must not pass for a consumer without a group.
    if (!input.member_id().empty() || input.generation_id() > 0)
        out.generation_id_or_member_epoch = input.generation_id();
    using Topic = typename decltype(out.topics)::value_type;
    const auto add_row = [](Topic& topic, const v1::GroupOffset& row) {
        topic.partitions.push_back(
            {.partition_index = row.partition(), .committed_offset = row.offset()});
    };
    ASSIGN_OR_RETURN(out.topics, group_by_topic<Topic>(input.offsets(), add_row));
    return out;
}
/// Clients know one error for a stale generation, whichever protocol their group uses.
ErrorCode commit_error(ErrorCode code) {
    const bool stale =
        code == ErrorCode::stale_member_epoch || code == ErrorCode::group_id_not_found;
    return stale ? ErrorCode::illegal_generation : code;
}
template <class Response>
v1::OffsetCommitReply commit_reply(const Response& response) {
    v1::OffsetCommitReply out;
    for (const auto& topic : response.topics)
        for (const auto& partition : topic.partitions) {
            auto& row = *out.add_offsets();
            row.set_topic(topic.name);
            row.set_partition(partition.partition_index);
            set_reply_error(row, commit_error(partition.error_code));
        }
    return out;
}

/// Translates the creation or deletion of one topic. It is not retried, because a successful first
/// attempt would make the second fail.
template <class Reply, class Response, class Request, class Row>
TranslatedRequest translate_topic_change(const Request& request, std::vector<Row> Response::*rows) {
    auto out = make_translation<Response>(
        request, Request::api.versions.to, [rows](const Response& response) {
            Reply out;
            if ((response.*rows).empty()) set_reply_error(out, ErrorCode::unknown_server_error);
            else
                set_reply_error(out, (response.*rows)[0].error_code,
                                (response.*rows)[0].error_message.value_or(""));
            return out;
        });
    out.idempotent = false;
    return out;
}

}  // namespace

base::Status check_topic_count(size_t count) {
    return count <= kMaxTopicsPerCall
               ? base::ok()
               : base::invalid("a call may name at most " + std::to_string(kMaxTopicsPerCall) +
                               " topics");
}

base::Status check_string_length(std::string_view text) {
    // A longer string would be truncated, and could then match another client's id.
    constexpr size_t max_bytes = 0x7fff;
    return text.size() <= max_bytes
               ? base::ok()
               : base::invalid("a text may have at most " + std::to_string(max_bytes) + " bytes");
}

base::Bytes find_coordinator_frame(const CoordinatorKey& coordinator) {
    kafka::FindCoordinatorRequest request;
    request.key = coordinator.id;
    request.key_type = static_cast<int8_t>(coordinator.type);
    return kafka::encode_request(0, "grpc", request, 3).bytes;
}

base::Result<TranslatedRequest> translate_metadata(base::View message,
                                                   std::map<base::BrokerId, std::string> brokers) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::MetadataRequest>(message));
    RETURN_IF_ERROR(check_topic_count(static_cast<size_t>(input.topics_size())));
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = input.allow_auto_topic_creation();
    for (const auto& name : input.topics())
        request.topics->push_back({.topic_id = {}, .name = name});
    return make_translation<kafka::MetadataResponse>(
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

base::Result<TranslatedRequest> translate_init_producer_id(base::View message) {
    constexpr int32_t default_timeout_ms = 60'000;
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::InitProducerIdRequest>(message));
    const auto& id = input.transactional_id();
    RETURN_IF_ERROR(check_string_length(id));
    kafka::InitProducerIdRequest request;
    request.transactional_id.reset();
    if (!id.empty()) {
        request.transactional_id = id;
        request.transaction_timeout_ms = input.transaction_timeout_ms() == 0
                                             ? default_timeout_ms
                                             : input.transaction_timeout_ms();
    }
    auto out = make_translation<kafka::InitProducerIdResponse>(
        request, 4, reply_with_producer<v1::InitProducerIdReply, kafka::InitProducerIdResponse>);
    if (!id.empty()) out.coordinator = CoordinatorKey{CoordinatorKey::Type::transactional_id, id};
    return out;
}

base::Result<TranslatedRequest> translate_end_txn(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::EndTransactionRequest>(message));
    kafka::EndTxnRequest request;
    RETURN_IF_ERROR(copy_producer(input, request));
    request.committed = input.commit();
    // From version 5 on, each EndTxn bumps the epoch (KIP-890), so the coordinator can detect a
    // retry.
    return make_translation<kafka::EndTxnResponse>(
        {CoordinatorKey::Type::transactional_id, input.transactional_id()}, request, 5,
        reply_with_producer<v1::EndTransactionReply, kafka::EndTxnResponse>);
}

base::Result<TranslatedRequest> translate_list_offsets(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::ListOffsetsRequest>(message));
    if (input.timestamp_ms() < -2)
        return base::invalid("timestamp_ms must be at least -2, the oldest record");
    if (!v1::Isolation_IsValid(input.isolation())) return base::invalid("unknown isolation");
    kafka::ListOffsetsRequest request;
    request.replica_id = -1;
    request.isolation_level = static_cast<int8_t>(input.isolation());
    auto& topic = request.topics.emplace_back();
    topic.name = input.topic();
    topic.partitions.push_back(
        {.partition_index = input.partition(), .timestamp = input.timestamp_ms()});
    return make_translation<kafka::ListOffsetsResponse>(
        request, 7, [](const kafka::ListOffsetsResponse& response) {
            v1::ListOffsetsReply out;
            if (response.topics.empty() || response.topics[0].partitions.empty()) {
                set_reply_error(out, ErrorCode::unknown_server_error);
                return out;
            }
            const auto& found = response.topics[0].partitions[0];
            set_reply_error(out, found.error_code);
            out.set_offset(found.offset);
            out.set_timestamp_ms(found.timestamp);
            return out;
        });
}

kafka::LeaveGroupRequest leave_group_request(std::string group, std::string member_id) {
    kafka::LeaveGroupRequest out;
    out.group_id = std::move(group);
    out.members.push_back({.member_id = std::move(member_id),
                           .group_instance_id = std::nullopt,
                           .reason = "its gRPC client has gone"});
    return out;
}

base::Result<TranslatedRequest> translate_leave_group(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::LeaveGroupRequest>(message));
    if (input.member_id().empty()) return base::invalid("member_id is required");
    RETURN_IF_ERROR(check_string_length(input.group_id()));
    RETURN_IF_ERROR(check_string_length(input.member_id()));
    return make_translation<kafka::LeaveGroupResponse>(
        {.id = input.group_id()}, leave_group_request(input.group_id(), input.member_id()), 5,
        [](const kafka::LeaveGroupResponse& response) {
            v1::LeaveGroupReply out;
            const bool group_failed = response.error_code != ErrorCode::none;
            set_reply_error(out, group_failed || response.members.empty()
                                     ? response.error_code
                                     : response.members[0].error_code);
            return out;
        });
}

base::Result<TranslatedRequest> translate_offset_commit(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::OffsetCommitRequest>(message));
    if (input.transactional_id().empty()) {
        // The offsets would take effect immediately, and survive an abort.
        if (input.producer_id() > 0 || input.producer_epoch() > 0)
            return base::invalid("producer_id and producer_epoch require a transactional_id");
        ASSIGN_OR_RETURN(const auto request, commit_request<kafka::OffsetCommitRequest>(input));
        return make_translation<kafka::OffsetCommitResponse>(
            {.id = input.group_id()}, request, 9, commit_reply<kafka::OffsetCommitResponse>);
    }
    ASSIGN_OR_RETURN(auto request, commit_request<kafka::TxnOffsetCommitRequest>(input));
    RETURN_IF_ERROR(copy_producer(input, request));
    // From version 5 on, the request also adds the group to the transaction.
    return make_translation<kafka::TxnOffsetCommitResponse>(
        {.id = input.group_id()}, request, 5, commit_reply<kafka::TxnOffsetCommitResponse>);
}

base::Result<TranslatedRequest> translate_offset_fetch(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::OffsetFetchRequest>(message));
    RETURN_IF_ERROR(check_string_length(input.group_id()));
    kafka::OffsetFetchRequest request;
    request.group_id = input.group_id();
    request.require_stable = true;
    using Topic = kafka::OffsetFetchRequest::OffsetFetchRequestTopic;
    const auto add_row = [](Topic& topic, const v1::GroupOffset& row) {
        topic.partition_indexes.push_back(row.partition());
    };
    ASSIGN_OR_RETURN(request.topics, group_by_topic<Topic>(input.partitions(), add_row));
    return make_translation<kafka::OffsetFetchResponse>(
        {.id = input.group_id()}, request, 7, [](const kafka::OffsetFetchResponse& response) {
            v1::OffsetFetchReply out;
            set_reply_error(out, response.error_code);
            for (const auto& topic : response.topics)
                for (const auto& partition : topic.partitions) {
                    auto& row = *out.add_offsets();
                    row.set_topic(topic.name);
                    row.set_partition(partition.partition_index);
                    row.set_offset(partition.committed_offset);
                    set_reply_error(row, partition.error_code);
                }
            return out;
        });
}

base::Result<TranslatedRequest> translate_create_topic(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::CreateTopicRequest>(message));
    if (input.name().empty()) return base::invalid("name is required");
    if (input.partitions() < 0) return base::invalid("partitions must not be negative");
    constexpr int32_t max_replicas = std::numeric_limits<int16_t>::max();
    if (input.replication_factor() < 0 || input.replication_factor() > max_replicas)
        return base::invalid("replication_factor must be from 0 to " +
                             std::to_string(max_replicas));
    kafka::CreateTopicsRequest request;
    request.timeout_ms = kTopicTimeoutMs;
    auto& topic = request.topics.emplace_back();
    topic.name = input.name();
    topic.num_partitions = input.partitions() == 0 ? -1 : input.partitions();
    topic.replication_factor =
        input.replication_factor() == 0 ? -1 : static_cast<int16_t>(input.replication_factor());
    for (const auto& [name, value] : input.configs()) {
        RETURN_IF_ERROR(check_string_length(name));
        RETURN_IF_ERROR(check_string_length(value));
        topic.configs.push_back({name, value});
    }
    return translate_topic_change<v1::CreateTopicReply>(request,
                                                        &kafka::CreateTopicsResponse::topics);
}

base::Result<TranslatedRequest> translate_delete_topic(base::View message) {
    ASSIGN_OR_RETURN(const auto input, parse_call<v1::DeleteTopicRequest>(message));
    if (input.name().empty()) return base::invalid("name is required");
    kafka::DeleteTopicsRequest request;
    request.timeout_ms = kTopicTimeoutMs;
    request.topics.push_back({.name = input.name(), .topic_id = {}});
    return translate_topic_change<v1::DeleteTopicReply>(request,
                                                        &kafka::DeleteTopicsResponse::responses);
}

}  // namespace broker::rpc
