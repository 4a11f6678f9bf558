#pragma once
#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace registry {

/// Keeps the order of keys, so finding a key takes time linear in the object's size.
using OrderedJson = nlohmann::ordered_json;

struct JsonOptions {
    /// Nesting of arrays and objects.
    size_t max_depth = 0;
    /// Values of any kind.
    size_t max_nodes = 0;
    bool allow_comments = false;
    /// If set, a number that is no 64-bit integer is not rounded to a double, but kept as the text
    /// that this returns for its literal. Only append_json() understands such a value.
    std::string (*real_as_text)(std::string_view literal) = nullptr;
    /// If this is false, a repeated key keeps its first position and its last value.
    bool reject_repeated_keys = false;
};

/// kInvalidArgument with the line and column, or kResourceExhausted.
base::Result<OrderedJson> parse_json(std::string_view text, const JsonOptions& options);

/// Parses a record that a user wants encoded, in any format. Nothing is lost: a repeated key is an
/// error, and a number that is no 64-bit integer keeps its literal, as a binary value.
base::Result<OrderedJson> parse_input_record(std::string_view text);

/// A number's literal as `digits` times ten to the power of `exponent`, without its sign.
struct DecimalLiteral {
    std::string digits;
    int64_t exponent = 0;
};
/// Nothing if the exponent is absurdly large.
std::optional<DecimalLiteral> split_literal(std::string_view literal);
/// The digits of `literal` times ten to the power of `scale`. Nothing if that is no integer, or has
/// more than `max_digits`.
std::optional<std::string> scaled_digits(std::string_view literal, int64_t scale,
                                         size_t max_digits);
/// The 64-bit integer that equals a kept literal such as 1200.0 or 12e2, or null.
OrderedJson exact_integer(const OrderedJson& literal);

enum class KeyOrder { AsParsed, Sorted };

/// These append minified JSON as Java's Jackson writes it, because Confluent's registry compares
/// schemas by that text.
void append_json(std::string& out, const OrderedJson& value, KeyOrder order = KeyOrder::AsParsed);
void append_json_string(std::string& out, std::string_view utf8);
/// The shortest digits that parse back to `value`. NaN and the infinities become strings.
void append_json_number(std::string& out, double value);
void append_json_number(std::string& out, float value);

/// The start of a value's text, for a message.
std::string json_excerpt(const OrderedJson& value);

}  // namespace registry
