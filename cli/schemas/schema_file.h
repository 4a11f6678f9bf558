#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "services/registry/remote/resources.h"

namespace cli {

/// Reads a file that a user saved, or standard input for "-". The text is UTF-8 with \n as its
/// line end. Without `type`, the file's extension or else its text decides.
base::Result<registry::remote::RegisteredSchema> read_schema_file(
    const std::string& path, std::optional<registry::SchemaType> type);

/// kInvalidArgument if the text could be of several types.
base::Result<registry::SchemaType> detect_schema_type(std::string_view text);

/// "NAME=SUBJECT[:VERSION]"; the version is the latest by default.
base::Result<registry::Reference> parse_reference(const std::string& text);
/// A positive number, or "latest".
std::optional<int32_t> parse_version(const std::string& text);

}  // namespace cli
