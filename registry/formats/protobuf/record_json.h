#pragma once
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/status.h"
#include "registry/formats/protobuf/library.h"

/// Protobuf's standard mapping to JSON. The type of an `Any` is looked up in the pool of `type`.
namespace registry::protobuf {

/// `message` must be valid. Fields without presence appear even if they are zero or empty, and
/// unknown fields don't appear. libprotobuf's converter can't be used here: it has no bound on its
/// output or on the nesting of `Any`, and misreads groups and fields that occur twice.
base::Result<std::string> message_to_json(const pb::Descriptor& type, base::View message);

/// Accepts a field's declared name as well as its name in JSON. Only for the user's own input: each
/// message takes memory for all of its declared fields.
base::Result<std::string> message_from_json(const pb::Descriptor& type, std::string_view json);

}  // namespace registry::protobuf
