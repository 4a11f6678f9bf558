#pragma once
#include <cstddef>

#include "common/base/status.h"
#include "common/base/time_limit.h"
#include "services/registry/formats/json/node.h"

namespace registry::json_schema {

/// The first violation, with its path; messages quote no values of the record. The steps are
/// limited in proportion to `record_bytes`. `format` is not checked. A record that reaches a
/// pattern or a reference that can't be evaluated is rejected.
base::Status validate_record(const Node& root, const OrderedJson& record, size_t record_bytes,
                             base::TimeLimit&);

}  // namespace registry::json_schema
