#pragma once
#include "services/registry/formats/avro/types.h"
#include "services/registry/formats/schema.h"

namespace registry::avro {

/// The inverse of payload_to_json(). A union's value may also be plain, and then the first branch
/// that fits is taken; `double`, `bytes` and `fixed` are tried late, and `float` last. A missing
/// field gets its default, and an unknown field is an error. A logical type also accepts the
/// form of its underlying type.
base::Result<base::Bytes> json_to_payload(const Type& root, std::string_view json);

}  // namespace registry::avro
