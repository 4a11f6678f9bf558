#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "services/registry/formats/json/node.h"
#include "services/registry/formats/schema.h"

/// The schemas that a node applies to its own value, rather than to a property or an item.
namespace registry::json_schema {

/// One that applies only to some values.
struct Branch {
    const Node* schema = nullptr;
    /// It applies if the value matches this, or if it does not and `negated` is set.
    const Node* condition = nullptr;
    bool negated = false;
    /// Without a condition, it applies if the value has this property.
    std::string_view property = {};
};

/// Those of `anyOf`, `oneOf`, `if`, `then`, `else` and `dependentSchemas`.
std::vector<Branch> conditional_branches(const Node& node);

enum class Applied : uint8_t { Always, Sometimes };

/// The node, followed by all that it leads to through `$ref` and `allOf` and, for Sometimes,
/// through branches. Incomplete if the budget runs out.
Nodes applied_schemas(const Node& node, Applied when, Budget& budget);

}  // namespace registry::json_schema
