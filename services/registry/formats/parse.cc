#include <fmt/core.h>

#include <set>

#include "services/registry/formats/avro/avro.h"
#include "services/registry/formats/json/json_schema.h"
#include "services/registry/formats/protobuf/protobuf.h"
#include "services/registry/formats/schema.h"

namespace registry {
namespace {

base::Status check_source_size(const SchemaSource& source, const Limits& limits) {
    if (source.references.size() > limits.max_references)
        return base::exhausted(
            fmt::format("the schema has {} direct and indirect references, and the limit is {}",
                        source.references.size(), limits.max_references));
    size_t bytes = source.text.size();
    for (const ResolvedReference& reference : source.references) bytes += reference.text.size();
    if (bytes <= limits.max_bytes) return base::ok();
    return base::exhausted(fmt::format("the schema has {} bytes{}, and the limit is {}", bytes,
                                       source.references.empty() ? "" : " with its references",
                                       limits.max_bytes));
}

base::Result<SchemaPtr> parse_format(SchemaType type, const SchemaSource& source,
                                     const Limits& limits) {
    RETURN_IF_ERROR(check_source_size(source, limits));
    if (type == SchemaType::Avro) return parse_avro(source, limits);

    if (type == SchemaType::Protobuf) return parse_protobuf(source, limits);

    if (type == SchemaType::Json) return parse_json_schema(source, limits);

    return base::invalid(fmt::format("unknown schema type {}", type_name(type)));
}

/// The registry stores a rewritten text, which may exceed a limit that the source does not. Such a
/// version could never be compared again.
base::Status check_stored_texts(const Schema& schema, const SchemaSource& source,
                                const Limits& limits) {
    const std::set<std::string> texts = {schema.canonical_text(), schema.normalized_text()};
    for (const std::string& text : texts) {
        if (text == source.text) continue;
        const auto stored =
            parse_format(schema.type(), {text, source.references, Strictness::Stored}, limits);
        if (!stored.ok())
            return {stored.status().code(),
                    "in the form in which it would be stored, " + base::message(stored.status())};
    }
    return base::ok();
}

}  // namespace

base::Result<SchemaPtr> parse_schema(SchemaType type, const SchemaSource& source,
                                     const Limits& limits) {
    ASSIGN_OR_RETURN(SchemaPtr schema, parse_format(type, source, limits));
    if (source.strictness == Strictness::New)
        RETURN_IF_ERROR(check_stored_texts(*schema, source, limits));
    return schema;
}

}  // namespace registry
