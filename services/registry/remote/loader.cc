#include "services/registry/remote/loader.h"

#include <set>
#include <utility>
#include <vector>

namespace registry::remote {
namespace {

/// A registry may have accepted larger schemas than ours does by default.
constexpr Limits kLoaderLimits{.max_bytes = size_t{16} << 20, .max_nodes = 2'000'000};

struct ReferenceCollector {
    const FetchVersion& fetch;
    std::set<std::string> names = {};
    std::vector<ResolvedReference> resolved = {};
    size_t bytes = 0;

    base::Status collect(const RegisteredSchema& schema) {
        for (const Reference& reference : schema.references) {
            if (!names.insert(reference.name).second) continue;
            ASSIGN_OR_RETURN(RegisteredSchema fetched, fetch(schema.resolve(reference)));
            bytes += fetched.text.size();
            if (names.size() > kLoaderLimits.max_references || bytes > kLoaderLimits.max_bytes)
                return base::exhausted("the schema's references are too many or too large");
            RETURN_IF_ERROR(collect(fetched));
            resolved.push_back({reference.name, std::move(fetched.text)});
        }
        return base::ok();
    }
};

}  // namespace

base::Result<SchemaPtr> load_schema(const RegisteredSchema& root, const FetchVersion& fetch) {
    ReferenceCollector references{fetch};
    RETURN_IF_ERROR(references.collect(root));
    return parse_schema(root.type, {root.text, references.resolved, Strictness::Stored},
                        kLoaderLimits);
}

base::Result<DecodedField> decode_field(const Schema& schema, base::View payload) {
    DecodedField out;
    ASSIGN_OR_RETURN(out.json, schema.to_json(payload));
    if (schema.type() == SchemaType::Protobuf) {
        ASSIGN_OR_RETURN(out.message, schema.record_name(payload));
    }
    return out;
}

}  // namespace registry::remote
