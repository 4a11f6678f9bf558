#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "services/registry/core/model.h"

namespace registry {

/// Hashes the text, references, metadata and rules. Records can carry the result in a header in
/// place of the id, so it must never change.
Guid compute_guid(const StoredSchema&);

/// As a UUID: 8-4-4-4-12 hexadecimal digits.
std::string guid_text(const Guid&);
std::optional<Guid> parse_guid(std::string_view);

}  // namespace registry
