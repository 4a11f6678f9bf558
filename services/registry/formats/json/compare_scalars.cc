#include <fmt/core.h>

#include <algorithm>

#include "services/registry/formats/json/comparison.h"

namespace registry::json_schema {

void Comparison::compare_limit(std::string_view keyword, std::string_view rule,
                               const OrderedJson* w, const OrderedJson* r) {
    if (!r) return;
    const bool is_max = rule.find("MAX") != std::string_view::npos;
    if (w && (is_max ? number_of(*w) <= number_of(*r) : number_of(*w) >= number_of(*r))) return;
    const std::string_view change = !w ? "ADDED" : is_max ? "DECREASED" : "INCREASED";
    fail(fmt::format("{}_{}", rule, change), "",
         fmt::format("\"{}\" is {} in {{0}}, but {} in {{1}}", keyword, json_excerpt(*r),
                     w ? json_excerpt(*w) : "absent"),
         {w ? "keep the old limit, or loosen it" : "remove the limit",
          "keep the old limit, or tighten it"});
}

void Comparison::compare_strings(const StringRules& w, const StringRules& r) {
    compare_limit("minLength", "MIN_LENGTH", w.length.min, r.length.min);
    compare_limit("maxLength", "MAX_LENGTH", w.length.max, r.length.max);
    if (!r.pattern || !proceed(steps_for(r.pattern->text))) return;
    if (w.pattern && w.pattern->text == r.pattern->text) return;
    fail(w.pattern ? "PATTERN_CHANGED" : "PATTERN_ADDED", "",
         "{0} requires the pattern {2}, and {1} does not",
         {w.pattern ? "keep the old pattern, or remove it" : "remove the pattern",
          "keep the old pattern"},
         quoted_name(r.pattern->text));
}

void Comparison::compare_numbers(const NumberRules& w, const NumberRules& r) {
    compare_limit("minimum", "MINIMUM", w.inclusive.min, r.inclusive.min);
    compare_limit("maximum", "MAXIMUM", w.inclusive.max, r.inclusive.max);
    compare_limit("exclusiveMinimum", "EXCLUSIVE_MINIMUM", w.exclusive.min, r.exclusive.min);
    compare_limit("exclusiveMaximum", "EXCLUSIVE_MAXIMUM", w.exclusive.max, r.exclusive.max);
    if (!r.multiple_of || (w.multiple_of && is_multiple(*w.multiple_of, *r.multiple_of))) return;
    std::string_view rule = "MULTIPLE_OF_ADDED";
    if (w.multiple_of)
        rule = is_multiple(*r.multiple_of, *w.multiple_of) ? "MULTIPLE_OF_EXPANDED"
                                                           : "MULTIPLE_OF_CHANGED";
    fail(rule, "", "{0} requires a multiple of {2}, and {1} does not",
         {w.multiple_of ? "keep the old \"multipleOf\", or use a divisor of it"
                        : "remove \"multipleOf\"",
          "keep the old \"multipleOf\", or use a multiple of it"},
         json_excerpt(*r.multiple_of));
}

void Comparison::compare_values(const Values& w, const Values& r) {
    const auto first_missing = [this](const Values& values, const Values& from) {
        return std::find_if(values.begin(), values.end(), [&](const std::string& value) {
            return !budget_.spend(steps_for(value)) || !from.contains(value);
        });
    };
    const auto missing = first_missing(w, r);
    if (missing == w.end()) return;
    fail(first_missing(r, w) == r.end() ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED", "",
         "{1} allows the value {2}, and {0} does not",
         {"keep all old values in \"enum\"", "add no values to \"enum\""}, shortened(*missing));
}

}  // namespace registry::json_schema
