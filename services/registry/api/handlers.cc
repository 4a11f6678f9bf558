#include "services/registry/api/handlers.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/match.h"
#include "services/registry/core/candidate.h"
#include "services/registry/core/guid.h"
#include "services/registry/core/json_reader.h"
#include "services/registry/core/records.h"
#include "services/registry/core/subject.h"

namespace registry::api {

std::string_view Call::parameter(const std::string& name) const {
    const auto found = operation.query.find(name);
    return found == operation.query.end() ? std::string_view() : found->second;
}

bool Call::flag(const std::string& name) const {
    return absl::EqualsIgnoreCase(std::string(parameter(name)), "true");
}

Deleted Call::deleted() const {
    if (flag("deletedOnly")) return Deleted::only;
    return flag("deleted") ? Deleted::included : Deleted::excluded;
}

Checked<int32_t> Call::version() const {
    if (absl::EqualsIgnoreCase(operation.item, "latest")) return kLatest;
    const int32_t number = parse_number(operation.item).value_or(0);
    if (number > 0 || number == kLatest) return number;
    return Error{ErrorCode::invalid_version,
                 fmt::format("'{}' is not a valid version. Use a number from 1 to 2147483647, or "
                             "'latest'.",
                             operation.item)};
}

Page::Page(const Call& call, int32_t max_items)
    : to_skip_(std::max(parse_number(call.parameter("offset")).value_or(0), 0)),
      remaining_(parse_number(call.parameter("limit")).value_or(-1)) {
    if (remaining_ < 0 || remaining_ > max_items) remaining_ = max_items;
}

bool Page::next() {
    if (to_skip_ > 0) {
        --to_skip_;
        return false;
    }
    if (full()) return false;
    --remaining_;
    return true;
}

Checked<std::string> formatted_text(const Call& call, const Version& version) {
    const std::string_view format = call.parameter("format");
    if (format != "resolved" && format != "serialized") return version.schema->text;
    if (auto error = call.access.require_references(version.subject, version.schema->references))
        return *error;
    const SchemaType type = version.schema->type;
    const bool resolved = format == "resolved" && type == SchemaType::Avro;
    const bool serialized = format == "serialized" && type == SchemaType::Protobuf;
    if (!resolved && !serialized) return version.schema->text;
    CHECK(call.environment.cache);  // route() has made the operation slow
    const auto parsed = call.environment.cache->parse(call.state, version);
    if (!parsed.ok()) return schema_error("Cannot convert the stored schema", parsed.status());
    return resolved ? parsed->schema->resolved_text() : parsed->schema->serialized_text();
}

void write_schema(const Call& call, ObjectWriter& out, const Version& version,
                  std::string_view text, std::string_view client_context) {
    out.text("guid", guid_text(version.schema->guid));
    if (call.parameter("referenceFormat") == "qualified" ||
        context_of(version.subject) != client_context) {
        StoredSchema qualified = *version.schema;
        for (Reference& reference : qualified.references) {
            // `:.:a` must keep its prefix, or it would be in the referrer's context.
            if (!reference.subject.starts_with(":."))
                reference.subject = referenced_subject(version.subject, reference.subject);
        }
        write_attributes(out, qualified);
    } else {
        write_attributes(out, *version.schema);
    }
    out.text("schema", text);
}

std::string version_json(const Call& call, const Version& version, std::string_view text) {
    ObjectWriter out;
    out.text("subject", version.subject).number("version", version.number).number("id", version.id);
    write_schema(call, out, version, text, context_of(version.subject));
    if (version.deleted) out.boolean("deleted", true);
    return out.finish();
}

}  // namespace registry::api
