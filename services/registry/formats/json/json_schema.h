#pragma once
#include "services/registry/formats/schema.h"

namespace registry {

/// Drafts 4, 6, 7 (without `$schema`), 2019-09 and 2020-12. A payload is JSON text.
base::Result<SchemaPtr> parse_json_schema(const SchemaSource& source, const Limits& limits);

}  // namespace registry
