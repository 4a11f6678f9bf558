#include "broker/console/produce.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "controller/names.h"
#include "io/shard.h"
#include "kafka/messages/produce.h"
#include "kafka/records/builder.h"
#include "kafka/records/partitioner.h"

namespace broker::console {

namespace {

using Text = std::optional<std::string>;

constexpr base::PartitionIndex kNoSuchPartition = -1;

struct Message {
    std::string topic;
    std::optional<base::PartitionIndex> partition;
    Text key;
    Text value;
    std::vector<std::pair<std::string, Text>> headers;
};

/// Null, or what is there in base64.
base::Result<Text> bytes_at(const nlohmann::json& object, const char* name) {
    const auto at = object.find(name);
    if (at == object.end() || at->is_null()) return Text();
    std::string out;
    if (!at->is_string() || !absl::Base64Unescape(at->get_ref<const std::string&>(), &out))
        return base::invalid(std::string(name) + " is neither null nor in base64");
    return Text(std::move(out));
}

base::Result<Message> message_in(const std::string& body) {
    // Not Json, which has an order for people: whatever includes json.hpp has this parser already.
    const auto json = nlohmann::json::parse(std::string_view(body), nullptr, false);
    if (!json.is_object() || !json.contains("topic") || !json["topic"].is_string())
        return base::invalid("a message is a JSON object with its topic");
    Message out;
    out.topic = json["topic"].get<std::string>();
    if (const auto at = json.find("partition"); at != json.end() && !at->is_null()) {
        const int64_t partition = at->is_number_integer() ? at->get<int64_t>() : -1;
        if (partition < 0 || partition > INT32_MAX) return base::invalid("that is no partition");
        out.partition = static_cast<base::PartitionIndex>(partition);
    }
    ASSIGN_OR_RETURN(out.key, bytes_at(json, "key"));
    ASSIGN_OR_RETURN(out.value, bytes_at(json, "value"));
    const auto headers = json.find("headers");
    if (headers == json.end()) return out;
    if (!headers->is_array()) return base::invalid("headers are no list");
    for (const auto& header : *headers) {
        if (!header.is_object() || !header.contains("key") || !header["key"].is_string())
            return base::invalid("a header has no key");
        ASSIGN_OR_RETURN(auto value, bytes_at(header, "value"));
        out.headers.emplace_back(header["key"].get<std::string>(), std::move(value));
    }
    return out;
}

std::optional<base::View> view(const Text& text) {
    return text ? std::optional(base::as_bytes(*text)) : std::nullopt;
}

base::Bytes batch_of(const Message& message, base::TimestampMs now) {
    std::vector<kafka::RecordHeader> headers;
    for (const auto& [key, value] : message.headers) headers.push_back({key, view(value)});
    kafka::BatchBuilder builder;
    builder.add({.timestamp = now,
                 .key = view(message.key),
                 .value = view(message.value),
                 .headers = headers});
    return std::move(builder).build();
}

base::PartitionIndex choose(const Message& message, const metadata::Topic& topic,
                            base::TimestampMs now) {
    const auto count = static_cast<int32_t>(topic.partitions.size());
    if (message.partition) return *message.partition;
    if (message.key) return kafka::partition_of_key(base::as_bytes(*message.key), count);
    return static_cast<int32_t>(now % count);
}

}  // namespace

void produce(const Session& session, const std::string& body, Reply reply) {
    const auto message = message_in(body);
    if (!message.ok()) return reply(refusal(400, base::message(message.status())));
    if (controller::refused_name(message->topic))
        return reply(refusal(404, "there is no such topic"));
    const auto topic = session.image().topic(message->topic);
    const auto now = io::wall_clock();
    // A request for an unknown target is sent too, to a partition that no topic has: the broker
    // checks the right to write first, and only a user who has it may learn what exists.
    base::PartitionIndex partition = topic ? choose(*message, *topic, now) : kNoSuchPartition;
    const char* missing = nullptr;
    if (!topic || topic->partition(partition) == nullptr) {
        missing = topic ? "the topic has no such partition" : "there is no such topic";
        partition = kNoSuchPartition;
    }
    const auto batch = batch_of(*message, now);
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = 5000;
    request.topic_data.push_back(
        {.name = message->topic,
         .topic_id = {},
         .partition_data = {{.index = partition, .records = kafka::Records(batch)}}});
    constexpr kafka::Version by_name = 12;
    session.ask<kafka::ProduceResponse>(
        request, by_name,
        [partition, missing,
         reply = std::move(reply)](const base::Result<kafka::ProduceResponse>& response) mutable {
            if (!response.ok()) return reply(refusal(503, base::message(response.status())));
            if (response->responses.empty() || response->responses[0].partition_responses.empty())
                return reply(refusal(503, "the partition is missing in the answer"));
            const auto& done = response->responses[0].partition_responses[0];
            if (missing != nullptr &&
                done.error_code != kafka::ErrorCode::topic_authorization_failed)
                return reply(refusal(404, missing));
            if (done.error_code != kafka::ErrorCode::none)
                return reply(refusal(409, told(done.error_code, done.error_message)));
            reply(answer({{"partition", partition}, {"offset", done.base_offset}}));
        });
}

}  // namespace broker::console
