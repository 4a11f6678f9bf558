#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/remote/resources.h"

namespace registry::remote {

/// A schema's text for people: JSON is indented, with one field a line where that fits.
std::string readable_text(const RegisteredSchema&);

struct DiffLine {
    char mark = ' ';  // '-' only in the old text, '+' only in the new one, ' ' in both
    std::string text;

    bool operator==(const DiffLine&) const = default;
};

/// All lines of both texts. A comma at the end of a line is no difference. If thousands of lines
/// lie between the first and the last change, all of those count as changed.
std::vector<DiffLine> diff_lines(std::string_view from, std::string_view to);
/// Compares the readable texts, followed by references, metadata and rules.
std::vector<DiffLine> diff_schemas(const RegisteredSchema& from, const RegisteredSchema& to);

}  // namespace registry::remote
