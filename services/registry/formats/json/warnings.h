#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/formats/json/node.h"

namespace registry::json_schema {

/// Follows the reason why a part of a schema can't be evaluated.
inline constexpr std::string_view kRecordsAreRejected =
    "so strict validation and `moldau produce` reject each record that it applies to";

/// A message for each part of a schema that validation or the comparison does not cover.
std::vector<std::string> warnings_of(const Graph& graph);

}  // namespace registry::json_schema
