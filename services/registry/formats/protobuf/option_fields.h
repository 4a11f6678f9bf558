#pragma once
#include "common/base/status.h"
#include "services/registry/formats/protobuf/library.h"

/// A text has options as they are written, and a descriptor has them as encoded fields of
/// FileOptions, FieldOptions and so on. `pool` defines the custom ones, on top of builtin_pool().
/// libprotobuf's converters need a DynamicMessage, whose memory has no bound (record.h).
namespace registry::protobuf {

/// Turns the written options into fields, except those that are undefined or have an invalid value.
void interpret_options(pb::FileDescriptorProto& file, const pb::DescriptorPool& pool);

/// Turns the fields into written options, in one form for all ways to write or encode the same
/// values, and drops unknown fields. Fails if a field contradicts its definition, or at a limit.
base::Status uninterpret_options(pb::FileDescriptorProto& file, const pb::DescriptorPool& pool);

}  // namespace registry::protobuf
