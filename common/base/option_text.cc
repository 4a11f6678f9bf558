#include "common/base/option_text.h"

#include <array>
#include <charconv>
#include <cmath>

namespace base {

namespace {

/// Formats a double as Java does: 0.3, 1.0, 1.0E-4.
std::string text_of(double v) {
    const double size = std::fabs(v);
    const bool plain = size == 0 || (size >= 1e-3 && size < 1e7);
    std::array<char, 64> text;
    const auto end =
        std::to_chars(text.data(), text.data() + text.size(), v,
                      plain ? std::chars_format::fixed : std::chars_format::scientific);
    const std::string out(text.data(), end.ptr);
    const auto e = out.find('e');
    std::string digits = out.substr(0, e);
    if (digits.find('.') == std::string::npos) digits += ".0";
    return e == std::string::npos ? digits
                                  : digits + "E" + std::to_string(std::stoi(out.substr(e + 1)));
}

std::string text_of(const std::vector<std::string>& words) {
    std::string out;
    for (const auto& word : words) out += (out.empty() ? "" : ",") + word;
    return out;
}

}  // namespace

std::string normalized(const Option& o, std::string_view text) {
    const auto value = parse(o, text);
    if (!value.ok()) return std::string(text);
    if (const auto* flag = std::get_if<bool>(&*value)) return *flag ? "true" : "false";
    if (const auto* number = std::get_if<int64_t>(&*value)) return std::to_string(*number);
    if (const auto* number = std::get_if<double>(&*value)) return text_of(*number);
    if (const auto* words = std::get_if<std::vector<std::string>>(&*value)) return text_of(*words);
    return std::get<std::string>(*value);
}

}  // namespace base
