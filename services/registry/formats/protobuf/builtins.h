#pragma once
#include "services/registry/formats/protobuf/library.h"

namespace registry::protobuf {

/// The files that a schema can import without a reference: those of google/protobuf, google/type
/// and confluent. Immutable.
const pb::DescriptorPool& builtin_pool();

/// Whether `type` is one of the built-in types that have their own form in JSON. A schema can
/// define another type with the same name.
inline bool is_well_known(const pb::Descriptor& type) {
    return type.well_known_type() != pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED &&
           type.file()->pool() == &builtin_pool();
}

}  // namespace registry::protobuf
