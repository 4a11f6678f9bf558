#pragma once
#include <string_view>

#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/schema.h"

namespace registry::protobuf {

/// Parses a .proto text, or a FileDescriptorProto in base64, which is first printed as text. In the
/// result, type names are as written and options are uninterpreted, except for `map_entry` of the
/// messages that stand for `map<K, V>`. It has passed check_declarations(), paid by `budget`.
/// Packages are escaped where protoc would refuse them (package_names.h).
/// A descriptor has only the numbers of its options, so it keeps those that are built in or defined
/// in `definitions`.
base::Result<pb::FileDescriptorProto> parse_file(std::string_view text, const Limits& limits,
                                                 Budget& budget,
                                                 const pb::DescriptorPool* definitions = nullptr);

/// Whether parse_file() reads `text` as a descriptor.
bool is_base64(std::string_view text);

}  // namespace registry::protobuf
