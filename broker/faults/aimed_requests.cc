#include "broker/faults/aimed_requests.h"

#include <type_traits>

#include "common/kafka/messages/all.h"

namespace broker {
namespace {

using kafka::ErrorCode;

/// Calls `visitor` with the decoded request, and an empty response of its API.
template <class Request, class Response, class Visitor>
void visit_as(const kafka::Request& in, Visitor& visitor) {
    base::View body = in.body;
    const auto request = kafka::decode_front<Request>(body, in.header.api_version,
                                                      kafka::Budget::of_frame(body.size()));
    if (request.ok()) visitor(*request, Response());
}

template <class Visitor>
void visit_aimed(const kafka::Request& in, Visitor visitor) {
#define MOLDAU_AIMED(key, name) \
    case kafka::ApiKey::key:    \
        return visit_as<kafka::name##Request, kafka::name##Response>(in, visitor);
    switch (in.api->key) {
        MOLDAU_AIMED(produce, Produce)
        MOLDAU_AIMED(offset_commit, OffsetCommit)
        MOLDAU_AIMED(txn_offset_commit, TxnOffsetCommit)
        MOLDAU_AIMED(init_producer_id, InitProducerId)
        MOLDAU_AIMED(add_partitions_to_txn, AddPartitionsToTxn)
        MOLDAU_AIMED(add_offsets_to_txn, AddOffsetsToTxn)
        MOLDAU_AIMED(end_txn, EndTxn)
        MOLDAU_AIMED(join_group, JoinGroup)
        MOLDAU_AIMED(sync_group, SyncGroup)
        MOLDAU_AIMED(heartbeat, Heartbeat)
        MOLDAU_AIMED(consumer_group_heartbeat, ConsumerGroupHeartbeat)
        default:
            return;
    }
#undef MOLDAU_AIMED
}

template <class Topics>
void add_topic_names(const Topics& topics, const metadata::Image& image, kafka::RequestFacts& to) {
    for (const auto& topic : topics) {
        if (!topic.name.empty()) to.topics.push_back(topic.name);
        else if constexpr (requires { topic.topic_id; })
            if (const auto known = image.topic(topic.topic_id)) to.topics.push_back(known->name);
    }
}

template <class Request>
void add_facts(const Request& request, const metadata::Image& image, kafka::RequestFacts& to) {
    if constexpr (requires { request.group_id; }) to.group = request.group_id;
    if constexpr (requires { request.transactional_id; })
        to.transactional_id = request.transactional_id;
    if constexpr (requires { request.topic_data; }) add_topic_names(request.topic_data, image, to);
    if constexpr (requires { request.topics; }) add_topic_names(request.topics, image, to);
    // Only brokers send the later versions.
    if constexpr (std::is_same_v<Request, kafka::AddPartitionsToTxnRequest>) {
        to.transactional_id = request.v3_and_below_transactional_id;
        add_topic_names(request.v3_and_below_topics, image, to);
    }
}

void fail_all(const kafka::ProduceRequest& request, ErrorCode error, kafka::ProduceResponse& out) {
    for (const auto& topic : request.topic_data) {
        out.responses.push_back({.name = topic.name, .topic_id = topic.topic_id});
        for (const auto& partition : topic.partition_data)
            out.responses.back().partition_responses.push_back(
                {.index = partition.index, .error_code = error, .base_offset = -1});
    }
}

void fail_all(const kafka::AddPartitionsToTxnRequest& request, ErrorCode error,
              kafka::AddPartitionsToTxnResponse& out) {
    out.error_code = error;
    for (const auto& topic : request.v3_and_below_topics) {
        auto& result = out.results_by_topic_v3_and_below.emplace_back();
        result.name = topic.name;
        for (const int32_t index : topic.partitions)
            result.results_by_partition.push_back({index, error});
    }
}

template <class Request, class Response>
void fail_all(const Request& request, ErrorCode error, Response& out) {
    if constexpr (requires { out.topics; }) {
        for (const auto& topic : request.topics) {
            out.topics.push_back({.name = topic.name, .topic_id = topic.topic_id});
            for (const auto& partition : topic.partitions)
                out.topics.back().partitions.push_back({partition.partition_index, error});
        }
    } else {
        out.error_code = error;
    }
}

}  // namespace

kafka::RequestFacts facts_of(const kafka::Request& in, const metadata::Image& image) {
    kafka::RequestFacts facts;
    visit_aimed(in, [&](const auto& request, const auto&) { add_facts(request, image, facts); });
    return facts;
}

std::optional<kafka::Encoded> error_response(const kafka::Request& in, ErrorCode error) {
    std::optional<kafka::Encoded> out;
    visit_aimed(in, [&](const auto& request, auto response) {
        if constexpr (requires { request.acks; })
            if (request.acks == 0) return;
        fail_all(request, error, response);
        out = kafka::encode_response(in.header.correlation_id, response, in.header.api_version);
    });
    return out;
}

}  // namespace broker
