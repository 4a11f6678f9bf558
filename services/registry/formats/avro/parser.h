#pragma once
#include <deque>
#include <nlohmann/json.hpp>
#include <set>

#include "services/registry/formats/avro/types.h"
#include "services/registry/formats/schema.h"

namespace registry::avro {

/// This limits a name, namespace, alias or symbol. Types inherit a namespace, so without the limit
/// a short schema could have a huge canonical text.
inline constexpr size_t kMaxNameBytes = 1024;

/// Owns a schema's types and the JSON that they point into.
struct Graph {
    std::deque<OrderedJson> documents;
    std::deque<Type> types;
    const Type* root = nullptr;
    /// The index in `types` of the first one that is not from a reference.
    size_t first_own_type = 0;
    /// The top-level type of each reference.
    std::set<const Type*> referenced;
    /// The names, namespace parts, aliases and symbols that the specification forbids.
    Names invalid_names;
};

/// Fills an empty `graph`. Follows Apache Avro's Java library where the specification is silent,
/// but a name must be defined before its first use. Defaults are not checked: see defaults.h.
base::Status parse(const SchemaSource& source, const Limits& limits, Graph& graph);

}  // namespace registry::avro
