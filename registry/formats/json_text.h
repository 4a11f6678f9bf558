#pragma once
#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "base/status.h"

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
};

/// kInvalidArgument with the line and column, or kResourceExhausted. A repeated key keeps its
/// first position and its last value.
base::Result<OrderedJson> parse_json(std::string_view text, const JsonOptions& options);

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
