#pragma once
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "services/registry/formats/protobuf/library.h"

namespace registry::protobuf {

/// The text to give to libprotobuf's converter, which alters faulty input silently: it drops the
/// backslash of an unknown escape and a null in a list, flattens nested lists, merges a field that
/// is given twice, and rounds an integer that has a point or an exponent. This rejects such input,
/// and leaves all other errors to the converter.
base::Result<std::string> checked_json_input(const pb::Descriptor& type, std::string_view json);

}  // namespace registry::protobuf
