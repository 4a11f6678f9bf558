#pragma once
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/status.h"
#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/protobuf/package_names.h"

/// Protobuf's standard mapping to JSON. The type of an `Any` is looked up in the pool of `type`.
namespace registry::protobuf {

/// Has the encoding of a message's unknown fields, in base64. The standard mapping drops them, and
/// so does this one in map entries and well-known types, which can't gain fields.
inline constexpr const char* kUnknownFieldsKey = "[unknown fields]";

inline std::string extension_key(const pb::FieldDescriptor& extension) {
    return "[" + real_name(extension) + "]";
}

/// `message` must be valid. Fields without presence appear even if they are zero or empty.
/// libprotobuf's converter can't be used here: it has no bound on its
/// output or on the nesting of `Any`, and misreads groups and fields that occur twice.
base::Result<std::string> message_to_json(const pb::Descriptor& type, base::View message);

/// Accepts a field's declared name as well as its name in JSON. Only for the user's own input: each
/// message takes memory for all of its declared fields.
base::Result<std::string> message_from_json(const pb::Descriptor& type, std::string_view json);

}  // namespace registry::protobuf
