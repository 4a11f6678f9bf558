#include "broker/console/messages.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "broker/console/decoding.h"
#include "broker/console/kafka_status.h"
#include "broker/console/offsets.h"
#include "broker/console/parameters.h"
#include "common/base/utf8.h"
#include "spdlog/fmt/fmt.h"

namespace broker::console {

namespace {

Json base64_json(const Payload::Field& bytes) {
    return bytes ? Json(absl::Base64Escape(*bytes)) : Json();
}

Json message_json(const ScannedMessage& message) {
    const auto& payload = message.payload;
    auto headers = Json::array();
    for (const auto& [name, value] : payload.headers) {
        Json header{{"key", name}, {"value", base64_json(value)}};
        if (!base::valid_utf8(name)) header["key_base64"] = absl::Base64Escape(name);
        headers.push_back(std::move(header));
    }
    return {{"offset", message.offset},
            {"time", message.timestamp},
            {"key", base64_json(payload.key)},
            {"key_bytes", payload.key ? Json(message.key_bytes) : Json()},
            {"value", base64_json(payload.value)},
            {"value_bytes", payload.value ? Json(message.value_bytes) : Json()},
            {"headers", std::move(headers)},
            {"transaction", message.transactional},
            {"truncated", message.truncated}};
}

Json messages_json(const ScanRange& range) {
    auto out = Json::array();
    for (const auto& message : range.messages) out.push_back(message_json(message));
    return out;
}

Json decoded_messages_json(const ScanRange& range, MessageDecoder& decoder) {
    auto out = Json::array();
    for (const auto& message : range.messages) {
        Json json = message_json(message);
        json["key_schema"] = decoder.decode(message.payload.key, message.key_bytes);
        json["value_schema"] = decoder.decode(message.payload.value, message.value_bytes);
        out.push_back(std::move(json));
    }
    return out;
}

http::Response scan_response(const Scan& scan, MessageDecoder decoder) {
    auto ranges = Json::array();
    for (const auto& range : scan.ranges) {
        if (absl::IsPermissionDenied(range.error)) return error_response_for(range.error);
        ranges.push_back({{"partition", range.partition},
                          {"next", range.next},
                          {"dropped", range.dropped},
                          {"error", range.error.ok() ? Json() : Json(base::message(range.error))},
                          {"out_of_range", absl::IsOutOfRange(range.error)},
                          {"messages", decoded_messages_json(range, decoder)}});
    }
    return json_response({{"scanned", scan.scanned}, {"ranges", std::move(ranges)}});
}

void respond_with_scan(const RegistrySession& schemas, Scan scan, Reply reply) {
    const auto ids = schema_ids_in(scan);
    schemas.parse(ids, [schemas, scan = std::move(scan),
                        reply = std::move(reply)](ParsedSchemas parsed) mutable {
        schemas.compute(
            [scan = std::move(scan), parsed = std::move(parsed)] {
                return scan_response(scan, MessageDecoder(parsed));
            },
            std::move(reply));
    });
}

base::Result<std::vector<ScanRange>> parse_ranges(const std::string& text) {
    constexpr size_t max_ranges = 100;
    std::vector<ScanRange> out;
    for (const auto entry : absl::StrSplit(text, ',')) {
        const std::vector<std::string> parts = absl::StrSplit(entry, ':');
        ScanRange range;
        if (parts.size() != 3 || !absl::SimpleAtoi(parts[0], &range.partition) ||
            !absl::SimpleAtoi(parts[1], &range.next) || !absl::SimpleAtoi(parts[2], &range.end) ||
            range.partition < 0 || range.next < 0 || range.end < range.next)
            return base::invalid("ranges must be a list of PARTITION:FROM:END");
        if (out.size() == max_ranges ||
            std::ranges::count(out, range.partition, &ScanRange::partition) > 0)
            return base::invalid("ranges may name up to 100 partitions, each once");
        out.push_back(std::move(range));
    }
    return out;
}

base::Result<MessageFilter> parse_message_filter(const Query& query) {
    using Part = MessageFilter::Part;
    const std::map<std::string, Part> parts{
        {"", Part::any}, {"key", Part::key}, {"value", Part::value}, {"headers", Part::headers}};
    const auto part = parts.find(text_parameter(query, "in"));
    if (part == parts.end()) return base::invalid("in must be key, value or headers");
    MessageFilter out;
    out.part = part->second;
    if (query.contains("key")) out.key = query.at("key");
    if (const auto text = text_parameter(query, "search"); !text.empty()) {
        ASSIGN_OR_RETURN(out.text, TextSearch::compile(text));
    }
    ASSIGN_OR_RETURN(out.since, integer_parameter(query, "since"));
    return out;
}

Scan partition_scan(const MessagesRequest& request, const Bounds& bounds) {
    const auto newest = bounds.end - static_cast<base::Offset>(request.limit);
    const auto first = request.time ? bounds.at_times.front() : request.offset.value_or(newest);
    Scan scan{.topic = request.topic,
              .ranges = {{request.partition, std::max(first, bounds.start), bounds.end}},
              .read_committed = false,
              .limit = request.limit};
    scan.filter.key = request.key;
    if (request.limit == 1) scan.limits.field_bytes = 1 << 20;
    return scan;
}

http::Response partition_response(const Scan& scan, const Bounds& bounds) {
    const auto& range = scan.ranges[0];
    if (!range.error.ok())
        return error_response(absl::IsPermissionDenied(range.error) ? 403 : 503,
                              base::message(range.error));
    return json_response({{"start", bounds.start},
                          {"end", bounds.end},
                          {"next", range.next},
                          {"scanned", scan.scanned},
                          {"messages", messages_json(range)}});
}

}  // namespace

base::Result<MessagesRequest> parse_messages_request(const Query& query) {
    MessagesRequest out;
    const auto number = [](const std::string& text, auto& to) {
        return absl::SimpleAtoi(text, &to) && to >= 0;
    };
    for (const auto& [name, value] : query) {
        bool valid = true;
        if (name == "topic") out.topic = value;
        else if (name == "partition") valid = number(value, out.partition);
        else if (name == "offset") valid = number(value, out.offset.emplace());
        else if (name == "time") valid = number(value, out.time.emplace());
        else if (name == "key") out.key = value;
        else if (name == "limit")
            valid = absl::SimpleAtoi(value, &out.limit) && out.limit >= 1 && out.limit <= 500;
        else valid = false;
        if (!valid) return base::invalid(fmt::format("{}={} is not understood", name, value));
    }
    return out;
}

void list_messages(const Session& session, const Query& query, Reply reply) {
    const auto request = parse_messages_request(query);
    if (!request.ok()) return reply(error_response_for(request.status()));
    find_bounds(session, {NamedPartition{request->topic, request->partition}},
                bounds_at(request->time),
                [session, request = *request,
                 reply = std::move(reply)](const BoundsByPartition& found) mutable {
                    const auto& bounds = found.begin()->second;
                    if (!bounds.error.ok())
                        return reply(error_response(503, base::message(bounds.error)));
                    run_scan(session, partition_scan(request, bounds),
                             [bounds, reply = std::move(reply)](const Scan& scan) mutable {
                                 reply(partition_response(scan, bounds));
                             });
                });
}

base::Result<Scan> parse_scan(const Query& query) {
    Scan out;
    out.topic = text_parameter(query, "topic");
    ASSIGN_OR_RETURN(out.ranges, parse_ranges(text_parameter(query, "ranges")));
    ASSIGN_OR_RETURN(out.filter, parse_message_filter(query));
    ASSIGN_OR_RETURN(const auto limit, integer_parameter(query, "limit", 1, 500));
    if (limit) out.limit = static_cast<size_t>(*limit);
    ASSIGN_OR_RETURN(out.keep_last, switch_parameter(query, "keep", "last", "first", false));
    ASSIGN_OR_RETURN(out.read_committed, switch_parameter(query, "isolation", "read_committed",
                                                          "read_uncommitted", true));
    ASSIGN_OR_RETURN(const bool whole,
                     switch_parameter(query, "payload", "whole", "preview", false));
    if (whole) out.limits = kWholeMessage;
    return out;
}

void scan_messages(const Session& session, const Query& query, Reply reply) {
    auto scan = parse_scan(query);
    if (!scan.ok()) return reply(error_response_for(scan.status()));
    run_scan(session, *std::move(scan),
             [schemas = session.schemas(), reply = std::move(reply)](Scan finished) mutable {
                 respond_with_scan(schemas, std::move(finished), std::move(reply));
             });
}

}  // namespace broker::console
