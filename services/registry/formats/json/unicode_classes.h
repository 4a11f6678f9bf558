// ECMA-262's classes of Unicode characters, in RE2's syntax.
#pragma once
#include <string>
#include <string_view>

namespace registry::json_schema {

/// Stands for `\s` or `\S`, which in RE2 know only ASCII. `in_class`: between brackets.
std::string whitespace_class(bool is_negated, bool in_class);

/// RE2's name for the text between the braces of `\p{...}`: "L" for "Letter" or "gc=L".
std::string_view property_name(std::string_view);

}  // namespace registry::json_schema
