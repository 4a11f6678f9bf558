#include "cli/schemas/schema_file.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "common/base/text_file.h"

namespace cli {
namespace {

using registry::OrderedJson;
using registry::SchemaType;

/// Without comments, which all three formats allow before the schema.
std::string_view first_token_on(std::string_view text) {
    while (true) {
        text = base::trimmed(text);
        const std::string_view end = text.starts_with("//") ? "\n" : "*/";
        if (!text.starts_with("//") && !text.starts_with("/*")) return text;
        const size_t at = text.find(end, 2);
        text.remove_prefix(at == std::string_view::npos ? text.size() : at + end.size());
    }
}

base::Result<OrderedJson> parse_schema_json(std::string_view text) {
    const registry::Limits limits;
    return registry::parse_json(text, {limits.max_depth, limits.max_nodes, true});
}

/// As a JSON Schema, such a body would be valid and accept every record.
base::Status check_not_rest_body(const OrderedJson& json) {
    if (registry::remote::text_field(json, "schema").empty() || json.contains("type"))
        return base::ok();
    return base::invalid(
        "this is a request or response of the REST API, with the schema as a string inside\n"
        "To extract it: jq -r .schema FILE");
}

std::optional<SchemaType> type_of_json(const OrderedJson& json) {
    if (json.is_array() || json.is_string()) return SchemaType::Avro;
    if (json.is_boolean() || json.contains("$schema")) return SchemaType::Json;
    const std::string type = registry::remote::text_field(json, "type");
    for (const char* name :
         {"record", "error", "enum", "fixed", "map", "int", "long", "float", "double", "bytes"})
        if (type == name) return SchemaType::Avro;
    for (const char* name : {"object", "integer", "number"})
        if (type == name) return SchemaType::Json;
    for (const char* key : {"$id", "$ref", "properties", "oneOf", "anyOf", "allOf"})
        if (json.contains(key)) return SchemaType::Json;
    return std::nullopt;
}

base::Result<SchemaType> type_of_file(const std::string& path, std::string_view text) {
    const std::string extension =
        absl::AsciiStrToLower(std::filesystem::path(path).extension().string());
    if (extension == ".avsc") return SchemaType::Avro;
    if (extension == ".proto") return SchemaType::Protobuf;
    if (extension == ".avdl" || extension == ".avpr")
        return base::invalid(
            "a registry stores Avro schemas, not IDL or protocols\nTo convert IDL: avro-tools "
            "idl2schemata FILE");
    return detect_schema_type(text);
}

base::Result<registry::remote::RegisteredSchema> schema_in_file(const std::string& path,
                                                                std::string_view saved,
                                                                std::optional<SchemaType> type) {
    if (saved.starts_with("Obj\x01"))
        return base::invalid(
            "this is an Avro data file\nTo extract its schema: avro-tools getschema FILE");
    RETURN_IF_ERROR(base::content_lines(saved, "").status());
    registry::remote::RegisteredSchema out;
    while (!saved.empty()) out.text.append(base::take_line(saved)).append("\n");
    if (base::trimmed(out.text).empty()) return base::invalid("the file is empty");
    if (const auto json = parse_schema_json(out.text); json.ok())
        RETURN_IF_ERROR(check_not_rest_body(*json));
    ASSIGN_OR_RETURN(out.type, type ? *type : type_of_file(path, out.text));
    return out;
}

}  // namespace

base::Result<SchemaType> detect_schema_type(std::string_view text) {
    const std::string_view start = first_token_on(text);
    const auto json = parse_schema_json(text);
    if (!json.ok()) {
        if (!start.empty() && absl::ascii_isalpha(start.front())) return SchemaType::Protobuf;
        return base::invalid(base::message(json.status()));
    }
    if (const auto type = type_of_json(*json)) return *type;
    return base::invalid("this could be Avro or JSON Schema\nAdd --type avro or --type json.");
}

base::Result<registry::remote::RegisteredSchema> read_schema_file(const std::string& path,
                                                                  std::optional<SchemaType> type) {
    ASSIGN_OR_RETURN(const std::string saved,
                     base::read_text_file(path == "-" ? "/dev/stdin" : path));
    auto schema = schema_in_file(path, saved, type);
    if (schema.ok()) return schema;
    return base::precondition((path == "-" ? "standard input" : path) + ": " +
                              base::message(schema.status()));
}

std::optional<int32_t> parse_version(const std::string& text) {
    if (text == "latest") return registry::kLatest;
    int32_t version = 0;
    return absl::SimpleAtoi(text, &version) && version > 0 ? std::optional(version) : std::nullopt;
}

base::Result<registry::Reference> parse_reference(const std::string& text) {
    const size_t equals = text.find('=');
    registry::Reference out{text.substr(0, equals), "", registry::kLatest};
    if (equals != std::string::npos) out.subject = text.substr(equals + 1);
    const size_t colon = out.subject.rfind(':');
    if (const auto version = parse_version(out.subject.substr(colon + 1));
        version && colon != std::string::npos) {
        out.version = *version;
        out.subject.erase(colon);
    }
    if (!out.name.empty() && !out.subject.empty()) return out;
    return base::invalid("'" + text +
                         "' is not a reference: NAME=SUBJECT[:VERSION]\nNAME is the full name of "
                         "an Avro type, the path of a Protobuf import, or the value of a $ref.");
}

}  // namespace cli
