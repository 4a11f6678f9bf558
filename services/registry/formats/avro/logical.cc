#include "services/registry/formats/avro/logical.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "common/base/varint.h"
#include "services/registry/formats/avro/calendar.h"
#include "services/registry/formats/avro/decimal.h"
#include "services/registry/formats/schema.h"

namespace registry::avro {
namespace {

struct Definition {
    std::string_view name;
    Kind underlying;
    Logical logical;
    /// The size that a fixed must have, if any.
    size_t size = 0;
};

constexpr Definition kDefinitions[] = {
    {"decimal", Kind::Bytes, {LogicalKind::Decimal}},
    {"decimal", Kind::Fixed, {LogicalKind::Decimal}},
    {"big-decimal", Kind::Bytes, {LogicalKind::BigDecimal}},
    {"uuid", Kind::String, {LogicalKind::Uuid}},
    {"uuid", Kind::Fixed, {LogicalKind::Uuid}, 16},
    {"duration", Kind::Fixed, {LogicalKind::Duration}, 12},
    {"date", Kind::Int, {LogicalKind::Date}},
    {"time-millis", Kind::Int, {LogicalKind::Time, 3}},
    {"time-micros", Kind::Long, {LogicalKind::Time, 6}},
    {"timestamp-millis", Kind::Long, {LogicalKind::Timestamp, 3}},
    {"timestamp-micros", Kind::Long, {LogicalKind::Timestamp, 6}},
    {"timestamp-nanos", Kind::Long, {LogicalKind::Timestamp, 9}},
    {"local-timestamp-millis", Kind::Long, {LogicalKind::LocalTimestamp, 3}},
    {"local-timestamp-micros", Kind::Long, {LogicalKind::LocalTimestamp, 6}},
    {"local-timestamp-nanos", Kind::Long, {LogicalKind::LocalTimestamp, 9}},
};

constexpr std::array<size_t, 4> kUuidHyphens = {8, 13, 18, 23};
/// Each is a little-endian uint32_t.
constexpr std::array<const char*, 3> kDurationParts = {"months", "days", "milliseconds"};

const Definition* find_definition(const Type& type, std::string_view name) {
    for (const Definition& one : kDefinitions)
        if (one.name == name && one.underlying == type.kind &&
            (one.size == 0 || one.size == type.size))
            return &one;
    return nullptr;
}

bool is_specified(std::string_view name) {
    return std::ranges::count(kDefinitions, name, &Definition::name) > 0;
}

const OrderedJson* find_property(const std::vector<Property>& properties, std::string_view key) {
    for (const Property& property : properties)
        if (property.key == key) return property.value;
    return nullptr;
}

std::string_view logical_name_in(const std::vector<Property>& properties) {
    const OrderedJson* name = find_property(properties, "logicalType");
    if (name == nullptr || !name->is_string()) return {};
    return name->get_ref<const std::string&>();
}

bool has_logical_name(const Type* type) {
    return !logical_name(*type).empty() || std::ranges::any_of(type->branches, has_logical_name);
}

/// -1 unless it is an integer from 0 to INT32_MAX.
int32_t count_property(const Type& type, std::string_view key, int32_t if_absent) {
    const OrderedJson* value = find_property(type.properties, key);
    if (value == nullptr) return if_absent;
    if (!value->is_number_unsigned() || value->get<uint64_t>() > INT32_MAX) return -1;
    return value->get<int32_t>();
}

Logical parse_decimal_type(const Type& type) {
    const int32_t precision = count_property(type, "precision", -1);
    const int32_t scale = count_property(type, "scale", 0);
    // A bit holds 0.30103 digits.
    const int64_t max_precision = (8 * static_cast<int64_t>(type.size) - 1) * 30'103 / 100'000;
    if (precision < 1 || scale < 0 || scale > precision ||
        (type.kind == Kind::Fixed && precision > max_precision))
        return {};
    return {LogicalKind::Decimal, scale, precision};
}

/// Whether some values of the underlying type are invalid.
bool restricts_values(const Type& type) {
    const LogicalKind kind = type.logical.kind;
    return kind == LogicalKind::Decimal || kind == LogicalKind::BigDecimal ||
           kind == LogicalKind::Time || (kind == LogicalKind::Uuid && type.kind == Kind::String);
}

/// As written, for a logical type that may be unknown.
std::string scale_text(const Type& type) {
    const OrderedJson* scale = find_property(type.properties, "scale");
    return scale == nullptr ? "0" : json_excerpt(*scale);
}

bool is_uuid_text(std::string_view text) {
    if (text.size() != 36) return false;
    for (size_t i = 0; i < text.size(); ++i)
        if (std::ranges::count(kUuidHyphens, i) > 0 ? text[i] != '-'
                                                    : !absl::ascii_isxdigit(text[i]))
            return false;
    return true;
}

std::string uuid_to_json(base::View content) {
    std::string text = absl::BytesToHexString(std::string(base::as_text(content)));
    for (const size_t position : kUuidHyphens) text.insert(position, 1, '-');
    return '"' + text + '"';
}

std::optional<base::Bytes> uuid_from_json(const OrderedJson& value) {
    std::string digits = value.is_string() ? value.get<std::string>() : "";
    if (!is_uuid_text(digits)) return std::nullopt;
    std::erase(digits, '-');
    const std::string bytes = absl::HexStringToBytes(digits);
    const base::View content = base::as_bytes(bytes);
    return base::Bytes(content.begin(), content.end());
}

std::string duration_to_json(base::View content) {
    std::array<uint32_t, kDurationParts.size()> parts{};
    std::memcpy(parts.data(), content.data(), sizeof parts);
    return fmt::format(R"({{"{}":{},"{}":{},"{}":{}}})", kDurationParts[0], parts[0],
                       kDurationParts[1], parts[1], kDurationParts[2], parts[2]);
}

std::optional<base::Bytes> duration_from_json(const OrderedJson& value) {
    if (!value.is_object() || value.size() != kDurationParts.size()) return std::nullopt;
    std::array<uint32_t, kDurationParts.size()> parts{};
    for (size_t i = 0; i < parts.size(); ++i) {
        const auto part = value.find(kDurationParts[i]);
        if (part == value.end() || !part->is_number_unsigned() ||
            part->get<uint64_t>() > UINT32_MAX)
            return std::nullopt;
        parts[i] = part->get<uint32_t>();
    }
    const base::View content = std::as_bytes(std::span(parts));
    return base::Bytes(content.begin(), content.end());
}

/// Its content is the encoding of a `bytes` and an `int`.
struct BigDecimal {
    base::View unscaled;
    int32_t scale = 0;
};

std::optional<BigDecimal> read_big_decimal(base::View content) {
    const auto size = base::take_zigzag64(content);
    if (!size || *size <= 0 || *size > std::ssize(content)) return std::nullopt;
    const base::View unscaled = content.first(static_cast<size_t>(*size));
    content = content.subspan(unscaled.size());
    const auto scale = base::take_zigzag32(content);
    if (!scale || !content.empty()) return std::nullopt;
    return BigDecimal{unscaled, *scale};
}

std::optional<base::Bytes> big_decimal_from_text(std::string_view literal) {
    const std::optional<DecimalLiteral> parts = split_literal(literal);
    if (!parts || std::abs(parts->exponent) > INT32_MAX) return std::nullopt;
    const auto unscaled = decimal_from_text(literal, -parts->exponent);
    if (!unscaled) return std::nullopt;
    base::Bytes content;
    base::put_zigzag(content, std::ssize(*unscaled));
    content.insert(content.end(), unscaled->begin(), unscaled->end());
    base::put_zigzag(content, -parts->exponent);
    return content;
}

std::optional<base::Bytes> decimal_from_json(const Type& type, const OrderedJson& value) {
    std::string literal;
    if (value.is_number() || value.is_binary()) append_json(literal, value);
    else if (value.is_string() && is_quoted_decimal(type, value.get_ref<const std::string&>()))
        literal = value.get<std::string>();
    else return std::nullopt;
    if (type.logical.kind == LogicalKind::BigDecimal) return big_decimal_from_text(literal);
    auto content = decimal_from_text(literal, type.logical.scale);
    if (!content || !fits_precision(*content, type.logical.precision)) return std::nullopt;
    if (type.kind == Kind::Bytes) return content;
    if (content->size() > type.size || type.size > kMaxRecordJsonBytes) return std::nullopt;
    const auto sign = std::byte(content->front() >= std::byte{0x80} ? 0xFF : 0);
    content->insert(content->begin(), type.size - content->size(), sign);
    return content;
}

}  // namespace

bool is_logical_type(const Type& type, std::string_view name) {
    return find_definition(type, name) != nullptr;
}

Logical parse_logical(const Type& type) {
    const Definition* definition = find_definition(type, logical_name(type));
    if (definition == nullptr) return {};
    if (definition->logical.kind == LogicalKind::Decimal) return parse_decimal_type(type);
    return definition->logical;
}

std::string_view logical_name(const Type& type) { return logical_name_in(type.properties); }

std::vector<std::string> ignored_logical_types(const Graph& graph) {
    std::vector<std::string> messages;
    for (size_t i = graph.first_own_type; i < graph.types.size(); ++i) {
        const Type& type = graph.types[i];
        if (type.logical.kind == LogicalKind::None && is_specified(logical_name(type)))
            messages.push_back(fmt::format(
                "the logical type {} of {} is ignored, because it does not fit that type{}",
                logical_name(type), type_text(type),
                logical_name(type) == "decimal" ? ", or lacks a valid precision and scale" : ""));
        for (const Field& field : type.fields)
            if (is_specified(logical_name_in(field.properties)) && !has_logical_name(field.type))
                messages.push_back(fmt::format(
                    "{}: the logical type {} is ignored, because it is on the field; move it into "
                    "the field's type",
                    path_text(type, {{.field = field.name}}), logical_name_in(field.properties)));
    }
    return messages;
}

bool keeps_meaning(const Type& reader, const Type& writer) {
    const Logical& read = reader.logical;
    const Logical& written = writer.logical;
    if (read.kind != LogicalKind::None && written.kind != LogicalKind::None)
        return read.kind == written.kind && read.scale == written.scale &&
               read.precision >= written.precision;
    if (restricts_values(reader)) return false;
    // The bytes of a decimal are not its digits.
    if (reader.kind == Kind::String && writer.kind == Kind::Bytes &&
        written.kind != LogicalKind::None)
        return false;
    if (logical_name(reader).empty() || logical_name(writer).empty()) return true;
    // Programs may know a logical type that the specification does not.
    return logical_name(reader) == logical_name(writer) && scale_text(reader) == scale_text(writer);
}

std::string logical_text(const Type& type) {
    if (type.logical.kind == LogicalKind::Decimal)
        return fmt::format("decimal({},{})", type.logical.precision, type.logical.scale);
    if (type.logical.kind != LogicalKind::None) return std::string(logical_name(type));
    if (logical_name(type).empty()) return type_text(type);
    return json_excerpt(logical_name(type)) +
           (scale_text(type) == "0" ? "" : " with scale " + scale_text(type));
}

std::string logical_example(const Type& type) {
    const Logical& logical = type.logical;
    switch (logical.kind) {
        case LogicalKind::Decimal:
            return fmt::format("a number with at most {} digits before the point and {} after it",
                               logical.precision - logical.scale, logical.scale);
        case LogicalKind::BigDecimal:
            return "a number";
        case LogicalKind::Uuid:
            return R"(such as "123e4567-e89b-12d3-a456-426614174000")";
        case LogicalKind::Duration:
            return "such as " + duration_to_json(base::Bytes(type.size));
        default:
            return "such as " + readable_integer(type, 0).value();
    }
}

bool is_valid_integer(const Type& type, int64_t value) {
    return type.logical.kind != LogicalKind::Time || is_time_of_day(type.logical, value);
}

bool is_valid_content(const Type& type, base::View content) {
    if (!restricts_values(type)) return true;
    if (type.logical.kind == LogicalKind::Uuid) return is_uuid_text(base::as_text(content));
    if (type.logical.kind == LogicalKind::BigDecimal) return read_big_decimal(content).has_value();
    return fits_precision(content, type.logical.precision);
}

std::optional<std::string> readable_integer(const Type& type, int64_t value) {
    if (type.logical.kind == LogicalKind::None) return std::nullopt;
    const auto text = calendar_to_text(type.logical, value);
    if (!text) return std::nullopt;
    return '"' + *text + '"';
}

std::optional<std::string> readable_content(const Type& type, base::View content) {
    const LogicalKind kind = type.logical.kind;
    if (kind == LogicalKind::Decimal) return decimal_to_text(content, type.logical.scale);
    if (kind == LogicalKind::Uuid && type.kind == Kind::Fixed) return uuid_to_json(content);
    if (kind == LogicalKind::Duration) return duration_to_json(content);
    const auto decimal = kind == LogicalKind::BigDecimal ? read_big_decimal(content) : std::nullopt;
    if (!decimal) return std::nullopt;
    return decimal_to_text(decimal->unscaled, decimal->scale);
}

std::optional<int64_t> integer_from_readable(const Type& type, const OrderedJson& value) {
    if (type.logical.kind == LogicalKind::None || !value.is_string()) return std::nullopt;
    return calendar_from_text(type.logical, value.get_ref<const std::string&>());
}

std::optional<base::Bytes> content_from_readable(const Type& type, const OrderedJson& value) {
    const LogicalKind kind = type.logical.kind;
    if (kind == LogicalKind::None) return std::nullopt;
    if (kind == LogicalKind::Uuid) return uuid_from_json(value);
    if (kind == LogicalKind::Duration) return duration_from_json(value);
    return decimal_from_json(type, value);
}

bool is_quoted_decimal(const Type& type, std::string_view text) {
    if (type.logical.kind != LogicalKind::Decimal && type.logical.kind != LogicalKind::BigDecimal)
        return false;
    const auto is_digits = [](std::string_view part) {
        return !part.empty() && std::ranges::all_of(part, absl::ascii_isdigit);
    };
    if (text.starts_with('-')) text.remove_prefix(1);
    const size_t point = text.find('.');
    return is_digits(text.substr(0, point)) &&
           (point == std::string_view::npos || is_digits(text.substr(point + 1)));
}

}  // namespace registry::avro
