#pragma once
#include "services/registry/formats/schema.h"

namespace registry {

base::Result<SchemaPtr> parse_avro(const SchemaSource& source, const Limits& limits);

}  // namespace registry
