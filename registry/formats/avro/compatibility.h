#pragma once
#include "registry/formats/avro/types.h"
#include "registry/formats/schema.h"

namespace registry::avro {

/// The specification's "Schema Resolution", for all data that `writer` allows. Logical types don't
/// count, and named types match by their unqualified name.
base::Result<Incompatibilities> compare_types(const Type& reader, const Type& writer,
                                              const CompareOptions& options, Budget& budget);

}  // namespace registry::avro
