#pragma once
#include <set>
#include <string>

#include "common/base/status.h"
#include "services/registry/formats/json_text.h"
#include "services/registry/formats/protobuf/library.h"

namespace registry::protobuf {

/// The file as Confluent's registry prints it. Its options must be as parse_file() leaves them, and
/// it must have passed check_declarations(); it need not be valid otherwise. `order` applies to the
/// keys in the values of options.
base::Result<std::string> print_file(const pb::FileDescriptorProto& file, KeyOrder order);

/// The names of the message types that the `group` fields among `fields` declare.
std::set<std::string> group_names(const Repeated<pb::FieldDescriptorProto>& fields);

}  // namespace registry::protobuf
