#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "services/registry/formats/json_text.h"

namespace registry::json_schema {

inline const OrderedJson::object_t& members(const OrderedJson& object) {
    return object.get_ref<const OrderedJson::object_t&>();
}
inline const OrderedJson::array_t& elements(const OrderedJson& array) {
    return array.get_ref<const OrderedJson::array_t&>();
}
inline std::string_view text_of(const OrderedJson& string) {
    return string.get_ref<const std::string&>();
}
/// Null if `value` is not an object or lacks the key. Linear in the object's size.
const OrderedJson* find_member(const OrderedJson& value, std::string_view key);

/// Exact for 64-bit integers and for doubles.
long double number_of(const OrderedJson& number);
/// 1.0 is one.
bool is_integer(const OrderedJson& value);
/// In decimal arithmetic, so that 19.99 is a multiple of 0.01. `divisor` is positive.
bool is_multiple(const OrderedJson& number, const OrderedJson& divisor);

/// JSON text that is the same exactly for the values that JSON Schema calls equal.
std::string value_key(const OrderedJson& value);

/// A number's literal as Java's BigDecimal prints it, and so Confluent's registry: with all digits.
std::string decimal_text(std::string_view literal);
/// Valid JSON text without its whitespace. Numbers and escapes stay as they are.
std::string minified(std::string_view json);

/// The start of a user's text, for a message.
std::string shortened(std::string_view text);
/// The same as a JSON string.
std::string quoted_name(std::string_view name);
/// A step of a path such as `$.customer["first name"]`.
std::string property_step(std::string_view name);
/// The same for the properties that match a pattern: `[/^x-/]`.
std::string pattern_step(std::string_view pattern);

}  // namespace registry::json_schema
