#include "services/registry/formats/json/values.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>

#include "absl/strings/ascii.h"
#include "common/base/utf8.h"

namespace registry::json_schema {
namespace {

struct Decimal {
    /// Not a multiple of ten, unless it is zero.
    uint64_t significand = 0;
    int64_t exponent = 0;
};

Decimal decimal_of(const OrderedJson& number) {
    std::string text;
    append_json(text, number);
    const DecimalLiteral literal = split_literal(text).value();
    Decimal decimal{std::stoull(literal.digits), literal.exponent};
    for (; decimal.significand != 0 && decimal.significand % 10 == 0; ++decimal.exponent)
        decimal.significand /= 10;
    return decimal;
}

void append_key(std::string& out, const OrderedJson& value) {
    if (value.is_object()) {
        std::map<std::string_view, const OrderedJson*> sorted;
        for (const auto& [name, member] : members(value)) sorted.emplace(name, &member);
        out += '{';
        for (const auto& [name, member] : sorted) {
            if (out.back() != '{') out += ',';
            append_json_string(out, name);
            append_key(out += ':', *member);
        }
        out += '}';
    } else if (value.is_array()) {
        out += '[';
        for (const OrderedJson& element : elements(value)) {
            if (out.back() != '[') out += ',';
            append_key(out, element);
        }
        out += ']';
    } else if (value.is_number_float() && is_integer(value) &&
               std::abs(number_of(value)) < 0x1p64) {
        if (number_of(value) < 0) out += '-';
        out += std::to_string(static_cast<uint64_t>(std::abs(number_of(value))));
    } else {
        append_json(out, value);
    }
}

}  // namespace

const OrderedJson* find_member(const OrderedJson& value, std::string_view key) {
    if (!value.is_object()) return nullptr;
    for (const auto& [name, member] : members(value))
        if (name == key) return &member;
    return nullptr;
}

long double number_of(const OrderedJson& number) { return number.get<long double>(); }

bool is_integer(const OrderedJson& value) {
    return value.is_number() && std::trunc(number_of(value)) == number_of(value);
}

bool is_multiple(const OrderedJson& number, const OrderedJson& divisor) {
    const Decimal a = decimal_of(number);
    const Decimal b = decimal_of(divisor);
    if (a.significand == 0) return true;
    if (a.exponent < b.exponent) return false;
    // More powers of ten don't matter: b has fewer than 64 factors 2 or 5.
    unsigned __int128 remainder = a.significand % b.significand;
    for (int64_t i = std::min<int64_t>(a.exponent - b.exponent, 64); i > 0; --i)
        remainder = remainder * 10 % b.significand;
    return remainder == 0;
}

std::string value_key(const OrderedJson& value) {
    std::string key;
    append_key(key, value);
    return key;
}

std::string decimal_text(std::string_view literal) {
    std::optional<DecimalLiteral> decimal = split_literal(literal);
    if (!decimal) return std::string(literal);
    std::string text = std::move(decimal->digits);
    const bool negative = literal.starts_with('-') && text != "0";
    const int64_t magnitude = decimal->exponent + std::ssize(text) - 1;
    if (decimal->exponent > 0 || magnitude < -6) {
        if (text.size() > 1) text.insert(1, ".");
        text += fmt::format("E{:+}", magnitude);
    } else if (decimal->exponent < 0) {
        if (magnitude < 0) text.insert(0, static_cast<size_t>(-magnitude), '0');
        text.insert(text.size() - static_cast<size_t>(-decimal->exponent), ".");
    }
    return negative ? "-" + text : text;
}

std::string minified(std::string_view json) {
    if (json.starts_with("\xEF\xBB\xBF")) json.remove_prefix(3);
    std::string out;
    bool in_string = false;
    for (size_t i = 0; i < json.size(); ++i) {
        const char c = json[i];
        if (in_string || !absl::ascii_isspace(c)) out += c;
        if (c == '\\') out += json[++i];
        if (c == '"') in_string = !in_string;
    }
    return out;
}

std::string shortened(std::string_view text) {
    constexpr size_t kMaxBytes = 100;
    if (text.size() <= kMaxBytes) return std::string(text);
    return std::string(base::utf8_prefix(text, kMaxBytes)) + "...";
}

std::string quoted_name(std::string_view name) {
    std::string text;
    append_json_string(text, shortened(name));
    return text;
}

std::string property_step(std::string_view name) {
    const std::string text = shortened(name);
    const auto plain = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
    if (!text.empty() && std::all_of(text.begin(), text.end(), plain)) return "." + text;
    return "[" + quoted_name(name) + "]";
}

std::string pattern_step(std::string_view pattern) { return "[/" + shortened(pattern) + "/]"; }

}  // namespace registry::json_schema
