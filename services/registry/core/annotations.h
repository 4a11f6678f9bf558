#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "services/registry/core/model.h"

/// A schema's annotations are its metadata and its rules. The metadata property `confluent:version`
/// repeats the number of the version that has it.
namespace registry {

inline bool has_annotations(const StoredSchema& schema) {
    return !schema.metadata.empty() || !schema.rule_set.empty();
}

/// The value of StoredSchema::annotations. It parses them.
Guid digest_annotations(const StoredSchema&);

/// `confluent:version`, if the metadata has it. 0 if it is not a number.
std::optional<int32_t> version_property(std::string_view metadata);
/// Sets `confluent:version`, if the metadata has it.
std::string with_version_property(std::string_view metadata, int64_t number);

}  // namespace registry
