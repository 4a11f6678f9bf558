#pragma once
#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {

/// Pairs messages by name, and fields and extensions by number. Imported messages are compared
/// where a field has their type. Enums, services and options don't count.
base::Result<Incompatibilities> compare_files(const pb::FileDescriptor& reader,
                                              const pb::FileDescriptor& writer,
                                              const CompareOptions& options, Budget& budget);

}  // namespace registry::protobuf
