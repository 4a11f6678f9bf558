#include "services/registry/remote/resources.h"

#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "services/registry/core/subject.h"

namespace registry::remote {
namespace {

base::Status unexpected_response(const std::string& expected, const OrderedJson& found) {
    return base::data_loss("the registry sent " + json_excerpt(found) + " instead of " + expected);
}

bool is_int32(const OrderedJson& value) {
    return value.is_number_integer() && value >= INT32_MIN && value <= INT32_MAX;
}

std::string sorted_object(const OrderedJson& parent, const char* name) {
    std::string out;
    const auto found = parent.find(name);
    if (found != parent.end() && found->is_object()) append_json(out, *found, KeyOrder::Sorted);
    return out;
}

}  // namespace

std::string version_text(const SubjectVersion& name) {
    return name.subject + " version " + std::to_string(name.version);
}

SubjectVersion RegisteredSchema::resolve(const Reference& reference) const {
    return {referenced_subject(name.subject, reference.subject), reference.version};
}

std::string percent_encoded(std::string_view text) {
    std::string out;
    for (const char c : text) {
        if (absl::ascii_isalnum(c) || c == '-' || c == '_' || c == '.') out += c;
        else out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    return out;
}

std::string subject_path(std::string_view subject) {
    return "/subjects/" + percent_encoded(subject);
}

std::string version_path(const SubjectVersion& name) {
    return subject_path(name.subject) + "/versions/" +
           (name.version == kLatest ? "latest" : std::to_string(name.version));
}

std::string id_path(int32_t id, std::string_view context) {
    std::string path = "/schemas/ids/" + std::to_string(id);
    return context == kDefaultContext
               ? path
               : path + "?subject=" + percent_encoded(in_context(context, ""));
}

std::string scope_path(std::string_view resource, std::string_view scope) {
    return fmt::format("/{}{}{}", resource, scope.empty() ? "" : "/", percent_encoded(scope));
}

base::Result<OrderedJson> parse_response(std::string_view body) {
    auto json = parse_json(body, {.max_depth = 64, .max_nodes = 4'000'000});
    if (json.ok()) return json;
    return base::data_loss("the registry's response is not JSON: " + base::message(json.status()));
}

std::string text_field(const OrderedJson& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

int32_t number_field(const OrderedJson& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && is_int32(*found) ? found->get<int32_t>() : 0;
}

base::Result<RegisteredSchema> read_schema(const OrderedJson& json,
                                           const SubjectVersion& requested) {
    RegisteredSchema out{.name = requested,
                         .id = number_field(json, "id"),
                         .text = text_field(json, "schema"),
                         .metadata = sorted_object(json, "metadata"),
                         .rule_set = sorted_object(json, "ruleSet")};
    if (out.text.empty()) return unexpected_response("a schema", json);
    if (auto subject = text_field(json, "subject"); !subject.empty())
        out.name.subject = std::move(subject);
    if (const int32_t version = number_field(json, "version"); version > 0)
        out.name.version = version;
    if (const std::string name = text_field(json, "schemaType"); !name.empty()) {
        const auto type = type_named(name);
        if (!type) return unexpected_response("AVRO, PROTOBUF or JSON", json.at("schemaType"));
        out.type = *type;
    }
    const auto references = json.find("references");
    if (references == json.end() || !references->is_array()) return out;
    for (const OrderedJson& reference : *references)
        out.references.push_back({text_field(reference, "name"), text_field(reference, "subject"),
                                  number_field(reference, "version")});
    return out;
}

base::Result<std::vector<std::string>> read_names(const OrderedJson& json) {
    if (!json.is_array()) return unexpected_response("a list of names", json);
    std::vector<std::string> out;
    for (const OrderedJson& name : json) {
        if (!name.is_string()) return unexpected_response("a name", name);
        out.push_back(name.get<std::string>());
    }
    return out;
}

base::Result<std::vector<int32_t>> read_versions(const OrderedJson& json) {
    if (!json.is_array()) return unexpected_response("a list of versions", json);
    std::vector<int32_t> out;
    for (const OrderedJson& version : json) {
        if (!is_int32(version)) return unexpected_response("a version", version);
        out.push_back(version.get<int32_t>());
    }
    return out;
}

OrderedJson references_json(const RegisteredSchema& schema) {
    OrderedJson out = OrderedJson::array();
    for (const auto& [name, subject, version] : schema.references)
        out.push_back({{"name", name}, {"subject", subject}, {"version", version}});
    return out;
}

OrderedJson request_body(const RegisteredSchema& schema) {
    OrderedJson out{{"schema", schema.text}, {"schemaType", type_name(schema.type)}};
    if (!schema.references.empty()) out["references"] = references_json(schema);
    if (const auto metadata = parse_response(schema.metadata); metadata.ok())
        out["metadata"] = *metadata;
    if (const auto rules = parse_response(schema.rule_set); rules.ok()) out["ruleSet"] = *rules;
    if (schema.id <= 0) return out;
    out["id"] = schema.id;
    out["version"] = schema.name.version;
    return out;
}

}  // namespace registry::remote
