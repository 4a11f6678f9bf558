#include "cli/records/input.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <iostream>
#include <limits>
#include <nlohmann/json.hpp>
#include <system_error>

#include "absl/strings/escaping.h"
#include "cli/terminal/output.h"
#include "services/registry/formats/json_text.h"

namespace cli {
namespace {

using InputJson = nlohmann::json;

/// A misspelled field must not silently drop what it holds.
base::Status check_fields(const InputJson& object, std::initializer_list<std::string_view> known) {
    constexpr size_t max_quoted = 40;
    for (const auto& item : object.items())
        if (std::ranges::find(known, std::string_view(item.key())) == known.end())
            return base::precondition("unknown field '" + item.key().substr(0, max_quoted) + "'");
    return base::ok();
}

/// The field `name`, or the decoded `name`_base64, which takes precedence.
base::Result<std::optional<std::string>> bytes_field(const InputJson& object,
                                                     const std::string& name) {
    if (const auto coded = object.find(name + "_base64"); coded != object.end()) {
        std::string bytes;
        if (!coded->is_string() ||
            !absl::Base64Unescape(coded->get_ref<const std::string&>(), &bytes))
            return base::precondition("'" + name + "_base64' is not base64");
        return std::optional(std::move(bytes));
    }
    const auto found = object.find(name);
    if (found == object.end() || found->is_null()) return std::optional<std::string>();
    if (!found->is_string()) return base::precondition("'" + name + "' must be a string or null");
    return std::optional(found->get<std::string>());
}

/// Null and -1 mean that it is not set.
template <class Number>
base::Result<std::optional<Number>> number_field(const InputJson& object, const std::string& name) {
    const auto found = object.find(name);
    if (found == object.end() || found->is_null()) return std::optional<Number>();
    constexpr auto max = static_cast<uint64_t>(std::numeric_limits<Number>::max());
    if (found->is_number_unsigned()) {
        if (found->get<uint64_t>() <= max) return std::optional(found->get<Number>());
    } else if (found->is_number_integer() && found->get<int64_t>() == -1) {
        return std::optional<Number>();
    }
    return base::precondition("'" + name + "' must be a whole number from 0 to " +
                              std::to_string(max));
}

base::Result<std::vector<InputRecord::Header>> headers_field(const InputJson& object) {
    std::vector<InputRecord::Header> out;
    const auto found = object.find("headers");
    if (found == object.end() || found->is_null()) return out;
    const auto malformed = [] {
        return base::precondition(R"('headers' must be a list of {"name": "…", "value": "…"})");
    };
    if (!found->is_array()) return malformed();
    for (const InputJson& header : *found) {
        if (!header.is_object()) return malformed();
        RETURN_IF_ERROR(check_fields(header, {"name", "name_base64", "value", "value_base64"}));
        ASSIGN_OR_RETURN(auto name, bytes_field(header, "name"));
        ASSIGN_OR_RETURN(auto value, bytes_field(header, "value"));
        if (!name) return malformed();
        out.push_back({*std::move(name), std::move(value)});
    }
    return out;
}

base::Result<std::optional<SchemaTag>> schema_fields(const InputJson& object,
                                                     const std::string& name) {
    ASSIGN_OR_RETURN(const auto id, number_field<int32_t>(object, name + "_schema_id"));
    if (!id) return std::optional<SchemaTag>();
    if (!object.contains(name))
        return base::precondition("'" + name + "_schema_id' needs '" + name + "'");
    ASSIGN_OR_RETURN(const auto message, bytes_field(object, name + "_message"));
    return std::optional(SchemaTag{*id, message.value_or("")});
}

/// A key or value: JSON text if it has a schema.
base::Result<std::optional<std::string>> part_field(std::string_view line, const InputJson& object,
                                                    const std::string& name, bool has_tag,
                                                    bool is_encoded) {
    const auto found = object.find(name);
    const bool is_json = has_tag || (is_encoded && found != object.end() && !found->is_string() &&
                                     !found->is_null());
    if (!is_json) return bytes_field(object, name);
    // Parsed again to keep the order of keys and all digits of numbers, and with a limit on
    // nesting, because printing is recursive.
    ASSIGN_OR_RETURN(const auto ordered, registry::parse_input_record(line));
    std::string text;
    registry::append_json(text, ordered.at(name));
    return std::optional(std::move(text));
}

}  // namespace

base::Result<InputRecord> parse_record_json(std::string_view line, EncodedParts encoded) {
    const auto object = InputJson::parse(line, nullptr, false);
    if (!object.is_object()) return base::precondition("not a JSON object on one line, in UTF-8");
    RETURN_IF_ERROR(
        check_fields(object, {"topic", "partition", "offset", "timestamp", "delivery_count", "key",
                              "key_base64", "value", "value_base64", "headers", "key_schema_id",
                              "key_message", "value_schema_id", "value_message"}));
    // A tombstone deletes data, so it must be explicit.
    if (!object.contains("value") && !object.contains("value_base64"))
        return base::precondition("'value' is missing; it is null for a tombstone");
    InputRecord out;
    ASSIGN_OR_RETURN(out.key_schema, schema_fields(object, "key"));
    ASSIGN_OR_RETURN(out.value_schema, schema_fields(object, "value"));
    ASSIGN_OR_RETURN(out.key,
                     part_field(line, object, "key", out.key_schema.has_value(), encoded.key));
    ASSIGN_OR_RETURN(
        out.value, part_field(line, object, "value", out.value_schema.has_value(), encoded.value));
    ASSIGN_OR_RETURN(out.headers, headers_field(object));
    ASSIGN_OR_RETURN(out.partition, number_field<base::PartitionIndex>(object, "partition"));
    ASSIGN_OR_RETURN(out.timestamp, number_field<base::TimestampMs>(object, "timestamp"));
    return out;
}

base::Result<std::string> read_whole_input(const std::string& path, size_t max_bytes) {
    std::ifstream file;
    if (path != "-") file.open(path, std::ios::binary);
    std::istream& in = path == "-" ? std::cin : file;
    std::string out;
    std::array<char, 4096> chunk;
    while (in.good()) {
        in.read(chunk.data(), chunk.size());
        out.append(chunk.data(), static_cast<size_t>(in.gcount()));
        if (out.size() > max_bytes)
            return base::exhausted("a message can't be larger than " +
                                   bytes_text(static_cast<int64_t>(max_bytes)));
    }
    if (!in.eof()) return base::precondition(std::generic_category().message(errno));
    return out;
}

base::Result<std::optional<std::string>> LineReader::next() {
    std::string line;
    std::array<char, 4096> chunk;
    for (bool complete = false; !complete;) {
        in_.getline(chunk.data(), chunk.size());
        if (in_.bad()) return base::internal("the input can't be read");
        // gcount() includes the newline, if one was found.
        line.append(chunk.data(), static_cast<size_t>(in_.gcount()) - (in_.good() ? 1 : 0));
        if (in_.eof() && line.empty()) return std::optional<std::string>();
        if (line.size() > max_bytes_)
            return base::exhausted("line " + std::to_string(number_ + 1) + " is longer than " +
                                   bytes_text(static_cast<int64_t>(max_bytes_)));
        complete = in_.good() || in_.eof();
        if (!complete) in_.clear();  // the chunk was full
    }
    if (line.ends_with('\r')) line.pop_back();
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    if (++number_ == 1 && line.starts_with(byte_order_mark)) line.erase(0, byte_order_mark.size());
    return std::optional(std::move(line));
}

}  // namespace cli
