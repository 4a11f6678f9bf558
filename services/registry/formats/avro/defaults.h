#pragma once
#include "services/registry/formats/avro/parser.h"

namespace registry::avro {

/// Whether the default of each field fits its type, except in references. The rules are those of
/// Java's library 1.12, so that what its programs generate is accepted: a union's default may fit
/// any branch, and any string fits an enum or a fixed.
base::Status check_defaults(const Graph& graph);

/// Whether `value` is a JSON integer in the range of `kind`, which is Int or Long.
bool is_integer_of(Kind kind, const OrderedJson& value);
/// For each field of `record`, the member of `object` with its name, or null.
std::vector<const OrderedJson*> field_values(const Type& record, const OrderedJson& object);

}  // namespace registry::avro
