#pragma once
#include <string_view>

#include "registry/formats/protobuf/library.h"
#include "registry/formats/schema.h"

namespace registry::protobuf {

/// Parses a .proto text, or a FileDescriptorProto in base64, which is first printed as text. In the
/// result, type names are as written and options are uninterpreted, except for `map_entry` of the
/// messages that stand for `map<K, V>`. It has passed check_declarations(), paid by `budget`.
base::Result<pb::FileDescriptorProto> parse_file(std::string_view text, const Limits& limits,
                                                 Budget& budget);

}  // namespace registry::protobuf
