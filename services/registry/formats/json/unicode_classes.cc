#include "services/registry/formats/json/unicode_classes.h"

#include <fmt/core.h>

#include <array>
#include <utility>

namespace registry::json_schema {
namespace {

constexpr auto kWhitespaceRanges = std::to_array<std::pair<int, int>>({{0x9, 0xD},
                                                                       {0x20, 0x20},
                                                                       {0xA0, 0xA0},
                                                                       {0x1680, 0x1680},
                                                                       {0x2000, 0x200A},
                                                                       {0x2028, 0x2029},
                                                                       {0x202F, 0x202F},
                                                                       {0x205F, 0x205F},
                                                                       {0x3000, 0x3000},
                                                                       {0xFEFF, 0xFEFF}});

constexpr auto kGeneralCategories = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"Letter", "L"},
    {"Uppercase_Letter", "Lu"},
    {"Lowercase_Letter", "Ll"},
    {"Titlecase_Letter", "Lt"},
    {"Modifier_Letter", "Lm"},
    {"Other_Letter", "Lo"},
    {"Mark", "M"},
    {"Combining_Mark", "M"},
    {"Nonspacing_Mark", "Mn"},
    {"Spacing_Mark", "Mc"},
    {"Enclosing_Mark", "Me"},
    {"Number", "N"},
    {"Decimal_Number", "Nd"},
    {"digit", "Nd"},
    {"Letter_Number", "Nl"},
    {"Other_Number", "No"},
    {"Punctuation", "P"},
    {"punct", "P"},
    {"Connector_Punctuation", "Pc"},
    {"Dash_Punctuation", "Pd"},
    {"Open_Punctuation", "Ps"},
    {"Close_Punctuation", "Pe"},
    {"Initial_Punctuation", "Pi"},
    {"Final_Punctuation", "Pf"},
    {"Other_Punctuation", "Po"},
    {"Symbol", "S"},
    {"Math_Symbol", "Sm"},
    {"Currency_Symbol", "Sc"},
    {"Modifier_Symbol", "Sk"},
    {"Other_Symbol", "So"},
    {"Separator", "Z"},
    {"Space_Separator", "Zs"},
    {"Line_Separator", "Zl"},
    {"Paragraph_Separator", "Zp"},
    {"Other", "C"},
    {"Control", "Cc"},
    {"cntrl", "Cc"},
    {"Format", "Cf"},
    {"Surrogate", "Cs"},
    {"Private_Use", "Co"},
});

std::string range_text(int first, int last) {
    return fmt::format(R"(\x{{{:X}}}-\x{{{:X}}})", first, last);
}

}  // namespace

std::string whitespace_class(bool is_negated, bool in_class) {
    constexpr int last_code_point = 0x10FFFF;
    std::string members;
    int next = 0;
    for (const auto& [first, last] : kWhitespaceRanges) {
        members += is_negated ? range_text(next, first - 1) : range_text(first, last);
        next = last + 1;
    }
    if (is_negated) members += range_text(next, last_code_point);
    return in_class ? members : "[" + members + "]";
}

std::string_view property_name(std::string_view name) {
    for (const std::string_view prefix : {"General_Category=", "gc=", "Script=", "sc="})
        if (name.starts_with(prefix)) name.remove_prefix(prefix.size());
    for (const auto& [long_name, short_name] : kGeneralCategories)
        if (name == long_name) return short_name;
    return name;
}

}  // namespace registry::json_schema
