#include <fmt/core.h>

#include "registry/formats/schema.h"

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

}  // namespace

base::Result<SchemaPtr> parse_schema(SchemaType type, const SchemaSource& source,
                                     const Limits& limits) {
    RETURN_IF_ERROR(check_source_size(source, limits));
    // AVRO

    // PROTOBUF

    // JSON

    return base::invalid(fmt::format("unknown schema type {}", type_name(type)));
}

}  // namespace registry
