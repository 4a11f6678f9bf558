#pragma once
#include <memory>
#include <string>

#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {

/// A schema whose imports and type names are resolved.
struct LinkedFile {
    /// Owns `file` and the references, on top of builtin_pool().
    std::unique_ptr<pb::DescriptorPool> pool;
    const pb::FileDescriptor* file = nullptr;
    /// As from parse_file(), but with full type names, sorted imports and no source locations.
    pb::FileDescriptorProto proto;
    std::string canonical_text;
    bool from_descriptor = false;
};

/// In both `file` and `proto`, the types of map and group fields come after the declared messages,
/// because message indexes count only the messages that the registered text declares.
base::Result<LinkedFile> link_schema(const SchemaSource& source, const Limits& limits);

}  // namespace registry::protobuf
