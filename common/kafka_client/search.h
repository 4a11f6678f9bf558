#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/regex.h"

namespace kafka_client {

enum class RecordPart : uint8_t { any, key, value, headers };

/// A null field contains nothing, not even the empty text.
inline bool field_contains(const std::optional<std::string_view>& field,
                           const base::Regex& pattern) {
    return field && pattern.found_in(*field);
}
inline bool field_contains(const std::optional<base::View>& field, const base::Regex& pattern) {
    return field && pattern.found_in(base::as_text(*field));
}

/// Whether the pattern occurs in the record's key, its value, or the name or value of a header.
template <class Record>
bool record_contains(const Record& record, const base::Regex& pattern, RecordPart part) {
    using enum RecordPart;
    if ((part == any || part == key) && field_contains(record.key, pattern)) return true;
    if ((part == any || part == value) && field_contains(record.value, pattern)) return true;
    if (part == any || part == headers)
        for (const auto& [name, content] : record.headers)
            if (pattern.found_in(name) || field_contains(content, pattern)) return true;
    return false;
}

}  // namespace kafka_client
