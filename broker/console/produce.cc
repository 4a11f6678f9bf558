#include "broker/console/produce.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "broker/console/body.h"
#include "broker/console/kafka_status.h"
#include "broker/console/scan.h"
#include "common/io/shard.h"
#include "common/kafka/messages/produce.h"
#include "common/kafka/records/builder.h"
#include "common/kafka/records/partitioner.h"
#include "controller/decisions/names.h"

namespace broker::console {

namespace {

using Text = Payload::Field;

constexpr base::PartitionIndex kNoSuchPartition = -1;

struct Message {
    std::string topic;
    std::optional<base::PartitionIndex> partition;
    std::optional<base::TimestampMs> timestamp;  // unset: now
    Payload payload;
};

/// Decodes a field that is null or base64.
base::Result<Text> base64_field(const nlohmann::json& object, const char* name) {
    const auto at = object.find(name);
    if (at == object.end() || at->is_null()) return Text();
    std::string out;
    if (!at->is_string() || !absl::Base64Unescape(at->get_ref<const std::string&>(), &out))
        return base::invalid(std::string(name) + " is neither null nor in base64");
    return Text(std::move(out));
}

base::Result<Message> parse_message(const std::string& posted) {
    ASSIGN_OR_RETURN(const auto body, Body::parse(posted));
    const auto& json = body.json();
    Message out;
    ASSIGN_OR_RETURN(out.topic, body.text("topic"));
    ASSIGN_OR_RETURN(out.partition, body.integer("partition", 0, INT32_MAX));
    ASSIGN_OR_RETURN(out.payload.key, base64_field(json, "key"));
    ASSIGN_OR_RETURN(out.payload.value, base64_field(json, "value"));
    const auto headers = json.find("headers");
    if (headers == json.end()) return out;
    if (!headers->is_array()) return base::invalid("headers are no list");
    for (const auto& header : *headers) {
        if (!header.is_object() || !header.contains("key") || !header["key"].is_string())
            return base::invalid("a header has no key");
        ASSIGN_OR_RETURN(auto value, base64_field(header, "value"));
        out.payload.headers.emplace_back(header["key"].get<std::string>(), std::move(value));
    }
    return out;
}

std::optional<base::View> view(const Text& text) {
    return text ? std::optional(base::as_bytes(*text)) : std::nullopt;
}

base::Bytes build_batch(const Payload& payload, base::TimestampMs timestamp) {
    std::vector<kafka::RecordHeader> headers;
    for (const auto& [key, value] : payload.headers) headers.push_back({key, view(value)});
    kafka::BatchBuilder builder;
    builder.add({.timestamp = timestamp,
                 .key = view(payload.key),
                 .value = view(payload.value),
                 .headers = headers});
    return std::move(builder).build();
}

base::PartitionIndex choose_partition(const Message& message, const metadata::Topic& topic,
                                      base::TimestampMs now) {
    const auto count = static_cast<int32_t>(topic.partitions.size());
    if (message.partition) return *message.partition;
    if (const auto key = view(message.payload.key)) return kafka::partition_of_key(*key, count);
    return static_cast<int32_t>(now % count);
}

void send_message(const Session& session, const Message& message, Reply reply) {
    if (controller::refused_name(message.topic))
        return reply(error_response(404, "there is no such topic"));
    const auto topic = session.image().topic(message.topic);
    const auto now = io::wall_clock();
    // A request for an unknown target is sent too, to a partition that no topic has. The broker
    // checks the right to write first, so only an authorized user learns whether the target exists.
    base::PartitionIndex partition =
        topic ? choose_partition(message, *topic, now) : kNoSuchPartition;
    const char* missing = nullptr;
    if (!topic || topic->partition(partition) == nullptr) {
        missing = topic ? "the topic has no such partition" : "there is no such topic";
        partition = kNoSuchPartition;
    }
    const auto batch = build_batch(message.payload, message.timestamp.value_or(now));
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 5000;
    request.topic_data.push_back(
        {.name = message.topic,
         .topic_id = {},
         .partition_data = {{.index = partition, .records = kafka::Records(batch)}}});
    constexpr kafka::Version topic_name_version = 12;
    session.send<kafka::ProduceResponse>(
        request, topic_name_version,
        [partition, missing,
         reply = std::move(reply)](const base::Result<kafka::ProduceResponse>& response) mutable {
            if (!response.ok()) return reply(error_response(503, base::message(response.status())));
            if (response->responses.empty() || response->responses[0].partition_responses.empty())
                return reply(error_response(503, "the partition is missing in the answer"));
            const auto& result = response->responses[0].partition_responses[0];
            if (missing != nullptr &&
                result.error_code != kafka::ErrorCode::topic_authorization_failed)
                return reply(error_response(404, missing));
            if (result.error_code != kafka::ErrorCode::none)
                return reply(
                    error_response(409, error_text(result.error_code, result.error_message)));
            reply(json_response({{"partition", partition}, {"offset", result.base_offset}}));
        });
}

struct CopyRequest {
    Scan source;
    Message target;  // without its payload
};

base::Result<CopyRequest> parse_copy_request(const std::string& posted) {
    ASSIGN_OR_RETURN(const auto body, Body::parse(posted));
    CopyRequest out;
    ASSIGN_OR_RETURN(out.source.topic, body.text("topic"));
    ASSIGN_OR_RETURN(const auto partition, body.integer("partition", 0, INT32_MAX));
    ASSIGN_OR_RETURN(const auto offset, body.integer("offset", 0, INT64_MAX - 1));
    if (!partition || !offset) return base::invalid("partition and offset are required");
    if (controller::refused_name(out.source.topic))
        return base::not_found("there is no such topic");
    out.source.ranges.push_back(
        {static_cast<base::PartitionIndex>(*partition), *offset, *offset + 1});
    out.source.limits = kWholeMessage;
    out.source.read_committed = false;  // the page may show uncommitted messages too
    ASSIGN_OR_RETURN(out.target.topic, body.text("to_topic"));
    ASSIGN_OR_RETURN(out.target.partition, body.integer("to_partition", 0, INT32_MAX));
    ASSIGN_OR_RETURN(out.target.timestamp, body.integer("timestamp"));
    return out;
}

base::Status check_original(const ScanRange& range) {
    RETURN_IF_ERROR(range.error);
    if (range.next < range.end) return base::unavailable("the message was not read in time");
    if (range.messages.empty()) return base::not_found("there is no message at that offset");
    if (range.messages[0].truncated)
        return base::precondition(
            "the message is too large for the console; copy it with moldau consume -o json and "
            "moldau produce");
    return base::ok();
}

}  // namespace

void produce(const Session& session, const std::string& body, Reply reply) {
    const auto message = parse_message(body);
    if (!message.ok()) return reply(error_response_for(message.status()));
    send_message(session, *message, std::move(reply));
}

void copy_message(const Session& session, const std::string& body, Reply reply) {
    auto request = parse_copy_request(body);
    if (!request.ok()) return reply(error_response_for(request.status()));
    run_scan(session, std::move(request->source),
             [session, copy = request->target, reply = std::move(reply)](Scan scan) mutable {
                 if (const auto status = check_original(scan.ranges[0]); !status.ok())
                     return reply(error_response_for(status));
                 auto& original = scan.ranges[0].messages[0];
                 copy.payload = std::move(original.payload);
                 if (!copy.timestamp) copy.timestamp = original.timestamp;
                 send_message(session, copy, std::move(reply));
             });
}

}  // namespace broker::console
