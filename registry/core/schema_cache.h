#pragma once
#include <cstddef>
#include <list>
#include <map>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "registry/core/state.h"
#include "registry/formats/schema.h"

namespace registry {

/// The texts of the direct and indirect references of a schema under `subject`, dependencies first.
/// Fails if one is missing, or if they exceed the limits.
base::Result<std::vector<ResolvedReference>> resolve_references(const State&,
                                                                std::string_view subject,
                                                                const std::vector<Reference>&,
                                                                const Limits&);

/// Parses stored schemas on demand, and keeps the most recently used. Not thread-safe: one for each
/// thread that parses. It works with any snapshot, also an older one.
class SchemaCache {
  public:
    /// `max_bytes` counts text. A parsed schema takes several times as much.
    explicit SchemaCache(const Limits& limits = {}, size_t max_bytes = size_t{4} << 20)
        : limits_(limits), max_bytes_(max_bytes) {}
    SchemaCache(SchemaCache&&) = default;
    SchemaCache& operator=(SchemaCache&&) = default;

    struct Parsed {
        SchemaPtr schema;
        size_t bytes = 0;  // of its text and those of its references
    };
    /// Slow on a miss, so not for a shard.
    base::Result<Parsed> parse(const State&, const Version&);

    size_t bytes() const { return bytes_; }

  private:
    struct Entry {
        StoredSchemaPtr stored;  // keeps the key's address from being reused
        Parsed parsed;
    };

    Limits limits_;
    size_t max_bytes_;
    size_t bytes_ = 0;
    std::list<Entry> entries_;  // most recently used first
    std::map<const StoredSchema*, std::list<Entry>::iterator> by_schema_;
};

}  // namespace registry
