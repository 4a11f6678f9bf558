#include "services/registry/core/json_reader.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <utility>

namespace registry {

namespace {

namespace bj = boost::json;

bj::value parse_object(std::string_view text, bj::storage_ptr storage, std::string& error) {
    // By default the parser rejects invalid UTF-8, and nesting deeper than 32.
    boost::system::error_code code;
    bj::value root = bj::parse(text, code, std::move(storage));
    if (code) error = "it is not valid JSON (" + code.message() + ")";
    else if (!root.is_object()) error = "it is not a JSON object";
    return root;
}

/// Confluent's registry also accepts "1" for 1, and scripts rely on that.
std::optional<int32_t> as_int32(const bj::value& value) {
    if (const bj::string* text = value.if_string()) return parse_number(*text);
    const int64_t* number = value.if_int64();
    if (!number || !std::in_range<int32_t>(*number)) return std::nullopt;
    return static_cast<int32_t>(*number);
}

std::optional<Reference> as_reference(const bj::value& value) {
    const bj::value* name = find_member(value, "name");
    const bj::value* subject = find_member(value, "subject");
    const bj::value* version = find_member(value, "version");
    const std::optional<int32_t> number = version ? as_int32(*version) : kLatest;
    if (!name || !name->is_string() || !subject || !subject->is_string() || !number)
        return std::nullopt;
    return Reference{std::string(name->get_string()), std::string(subject->get_string()), *number};
}

/// False if there is a number that is no integer. Boost.JSON would write 1e999 as `Infinity`, which
/// is not JSON.
bool quote_integers(bj::value& value) {
    if (value.is_double()) return false;
    if (value.is_number()) value = bj::serialize(value);
    if (bj::array* items = value.if_array()) return std::ranges::all_of(*items, quote_integers);
    bj::object* members = value.if_object();
    return !members || std::ranges::all_of(*members, [](bj::key_value_pair& member) {
        return quote_integers(member.value());
    });
}

}  // namespace

std::optional<int32_t> parse_number(std::string_view text) {
    int32_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return number;
}

const bj::value* find_member(const bj::value& object, std::string_view key) {
    const bj::value* value = object.is_object() ? object.get_object().if_contains(key) : nullptr;
    return value && !value->is_null() ? value : nullptr;
}

ObjectReader::ObjectReader(std::string_view text, bj::storage_ptr storage)
    : root_(parse_object(text, std::move(storage), error_)) {}

void ObjectReader::fail(std::string problem) {
    if (error_.empty()) error_ = std::move(problem);
}

const bj::value* ObjectReader::member(std::string_view key, bj::kind kind, const char* expected) {
    const bj::value* value = find_member(root_, key);
    if (!value || value->kind() == kind) return value;
    fail('"' + std::string(key) + "\" must be " + expected);
    return nullptr;
}

std::optional<std::string_view> ObjectReader::text(std::string_view key) {
    const bj::value* value = member(key, bj::kind::string, "a string");
    if (!value) return std::nullopt;
    return std::string_view(value->get_string().data(), value->get_string().size());
}

std::optional<int32_t> ObjectReader::number(std::string_view key) {
    const bj::value* value = find_member(root_, key);
    if (!value) return std::nullopt;
    const std::optional<int32_t> result = as_int32(*value);
    if (!result) fail('"' + std::string(key) + "\" must be an integer of 32 bits");
    return result;
}

std::optional<bool> ObjectReader::boolean(std::string_view key) {
    const bj::value* value = member(key, bj::kind::bool_, "true or false");
    if (!value) return std::nullopt;
    return value->get_bool();
}

std::vector<int32_t> ObjectReader::numbers(std::string_view key) {
    std::vector<int32_t> result;
    const bj::value* list = member(key, bj::kind::array, "an array");
    if (!list) return result;
    for (const bj::value& item : list->get_array()) {
        if (const std::optional<int32_t> value = as_int32(item)) result.push_back(*value);
        else fail('"' + std::string(key) + "\" must hold integers");
    }
    return result;
}

std::string ObjectReader::object_text(std::string_view key) {
    const bj::value* value = member(key, bj::kind::object, "an object");
    if (!value) return "";
    bj::value copy = *value;
    if (quote_integers(copy)) {
        std::string text = bj::serialize(copy);
        text.shrink_to_fit();  // the state keeps it
        return text;
    }
    fail("a number in \"" + std::string(key) + "\" must be written as a string");
    return "";
}

bool ObjectReader::is_set(std::string_view key) const {
    const bj::value* value = find_member(root_, key);
    if (!value) return false;
    if (value->is_string()) return !value->get_string().empty();
    if (value->is_object()) return !value->get_object().empty();
    if (value->is_array()) return !value->get_array().empty();
    return !value->is_bool() || value->get_bool();
}

std::vector<Reference> ObjectReader::references() {
    std::vector<Reference> result;
    const bj::value* list = member("references", bj::kind::array, "an array");
    if (!list) return result;
    for (const bj::value& item : list->get_array()) {
        if (std::optional<Reference> reference = as_reference(item))
            result.push_back(*std::move(reference));
        else fail(R"(each reference must have a "name", a "subject" and an integer "version")");
    }
    return result;
}

}  // namespace registry
