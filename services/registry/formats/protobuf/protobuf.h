#pragma once
#include "services/registry/formats/schema.h"

namespace registry {

/// The schema and each reference are a .proto text, or a FileDescriptorProto in base64. A
/// reference's name is its import path.
base::Result<SchemaPtr> parse_protobuf(const SchemaSource& source, const Limits& limits);

}  // namespace registry
