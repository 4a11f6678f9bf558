#pragma once
#include <memory>

#include "services/registry/formats/json/node.h"
#include "services/registry/formats/schema.h"

namespace registry::json_schema {

/// Checks the parts of a schema that its root leads to; like Confluent's registry, it skips unused
/// definitions. In a stored schema or a reference, a malformed keyword counts as absent.
base::Result<std::unique_ptr<const Graph>> compile(const SchemaSource& source,
                                                   const Limits& limits);

}  // namespace registry::json_schema
