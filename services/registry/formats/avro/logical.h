#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "services/registry/formats/avro/parser.h"

/// Logical types give a meaning to the values of an underlying type. A value's `content` is that of
/// a string, bytes or fixed, without its length.
namespace registry::avro {

/// Whether the specification defines a logical type of this name for `type`.
bool is_logical_type(const Type& type, std::string_view name);
/// From the properties of `type`. As the specification demands, an invalid one is ignored.
Logical parse_logical(const Type& type);
/// Its `logicalType`, even if that is unknown or invalid, or empty.
std::string_view logical_name(const Type& type);

/// A message for each of the specification's logical types that is invalid or misplaced, except in
/// references.
std::vector<std::string> ignored_logical_types(const Graph& graph);

/// Whether each value of `writer` is valid in `reader`, and means the same if both have a
/// `logicalType`. The underlying types must match.
bool keeps_meaning(const Type& reader, const Type& writer);

/// For messages: `decimal(6,2)`, `uuid`, or without a `logicalType` as type_text().
std::string logical_text(const Type& type);
/// For messages: how to write a value. `type` must have a logical type.
std::string logical_example(const Type& type);

bool is_valid_integer(const Type& type, int64_t value);
bool is_valid_content(const Type& type, base::View content);

/// The readable form as JSON. Nothing if the value has only that of the underlying type.
std::optional<std::string> readable_integer(const Type& type, int64_t value);
std::optional<std::string> readable_content(const Type& type, base::View content);

/// Their inverses, for a value from parse_input_record(). A decimal may be in quotes. The results
/// are valid.
std::optional<int64_t> integer_from_readable(const Type& type, const OrderedJson& value);
std::optional<base::Bytes> content_from_readable(const Type& type, const OrderedJson& value);

/// Whether `type` is a decimal, and `text` a number without an exponent.
bool is_quoted_decimal(const Type& type, std::string_view text);

}  // namespace registry::avro
