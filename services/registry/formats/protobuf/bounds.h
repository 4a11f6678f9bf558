#pragma once
#include <string_view>

#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/schema.h"

/// libprotobuf trusts its input. These checks reject the schemas for which it would recurse without
/// a limit, or take more than linear time or memory.
namespace registry::protobuf {

/// Nesting of braces. protoc has the same limit for messages.
inline constexpr size_t kMaxNesting = 32;
/// This limits a full name, which libprotobuf stores with every declaration.
inline constexpr size_t kMaxNameBytes = 512;

/// This libprotobuf is older than editions.
inline constexpr std::string_view kEditionsRefusal =
    "Protobuf editions are not supported. Write the file with syntax = \"proto3\": remove the "
    "`features` options, and mark singular fields with presence `optional`. Required and delimited "
    "fields need \"proto2\". To keep the generated code, register that file, and give the "
    "serializer auto.register.schemas=false and use.latest.version=true";

/// Must pass before the text is parsed.
base::Status check_tokens(std::string_view text, const Limits& limits);

/// Must pass before the file is linked. One `budget` pays for a schema and its references.
base::Status check_declarations(const pb::FileDescriptorProto& file, Budget& budget);

}  // namespace registry::protobuf
