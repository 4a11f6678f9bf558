#pragma once
#include "services/registry/formats/avro/types.h"
#include "services/registry/formats/schema.h"

namespace registry::avro {

/// The specification's "Schema Resolution", for all data that `writer` allows. Named types match by
/// their unqualified name. Unlike in Java's library, logical types count: see keeps_meaning().
base::Result<Incompatibilities> compare_types(const Type& reader, const Type& writer,
                                              const CompareOptions& options, Budget& budget);

}  // namespace registry::avro
