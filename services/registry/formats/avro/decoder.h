#pragma once
#include "services/registry/formats/avro/types.h"
#include "services/registry/formats/schema.h"

/// Reads Avro's binary encoding. Confluent's serializers write a top-level `bytes` without its
/// length, and so it is read here.
namespace registry::avro {

/// Nulls and empty records take no bytes, so a few bytes can encode any number of values. A payload
/// may have this many, to keep the time linear.
constexpr size_t max_values(size_t payload_bytes) { return 1000 + 32 * payload_bytes; }

/// Also checks the values of logical types.
base::Status validate_payload(const Type& root, base::View payload);
/// Avro's JSON encoding: a union's value is wrapped as {"branch": value} unless it is null, and
/// each byte of `bytes` and `fixed` is one character. But a logical type has its readable form
/// (logical.h), and a value that is invalid only for its logical type is still shown.
base::Result<std::string> payload_to_json(const Type& root, base::View payload);
/// The full name of `root`, or for a union, of the payload's branch.
base::Result<std::string> payload_type_name(const Type& root, base::View payload);

}  // namespace registry::avro
