#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/terminal/output.h"
#include "common/base/status.h"

namespace cli::yaml {

struct Node;
/// Aliases share their anchor's node.
using NodePtr = std::shared_ptr<const Node>;

/// A scalar keeps its text, and the reader decides its type: `no` and `1e3` can be names.
struct Node {
    enum class Type : uint8_t { null, scalar, list, map };

    Type type = Type::null;
    size_t line = 0;  // from 1
    std::string text = {};
    std::vector<NodePtr> items = {};
    /// The keys are distinct scalars, and merge keys are resolved.
    std::vector<std::pair<NodePtr, NodePtr>> entries = {};
};

/// The documents that are not empty. Nesting and the expansion of aliases are bounded.
/// kInvalidArgument begins with "FILE:LINE: ", and quotes no value.
base::Result<std::vector<NodePtr>> parse(std::string_view text, const std::string& file);

/// Quotes every string that a reader of YAML 1.1 or 1.2 could take for another type.
base::Result<std::string> print(const Json& value);

}  // namespace cli::yaml
