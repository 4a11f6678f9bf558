#pragma once
#include <optional>
#include <string>

#include "services/registry/formats/avro/parser.h"

namespace registry::avro {

enum class TextForm {
    /// As Java's Schema.toString() writes it, with references by name.
    Canonical,
    /// The same, with properties and aliases sorted, and numeric defaults in their type's form.
    Normalized,
    /// Canonical, with references inline.
    Resolved,
};

/// Nothing if types nest deeper than `max_depth`, which is possible with references.
std::optional<std::string> print(const Graph& graph, TextForm form, size_t max_depth);

}  // namespace registry::avro
