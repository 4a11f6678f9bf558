#pragma once
#include "services/registry/formats/protobuf/linker.h"

namespace registry::protobuf {

/// The file in the form that is the same for a text and for its descriptor, and for any order of
/// fields, constants, options and imports. Types keep their order, as message indexes refer to it.
base::Result<pb::FileDescriptorProto> normalize(const LinkedFile& linked);

}  // namespace registry::protobuf
