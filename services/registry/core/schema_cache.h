#pragma once
#include <cstddef>
#include <list>
#include <map>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/base/time_limit.h"
#include "services/registry/core/state.h"
#include "services/registry/formats/schema.h"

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
    /// `max_bytes` limits the sum of Parsed::memory_bytes. The newest schema is kept in any case.
    explicit SchemaCache(const Limits& limits = {}, size_t max_bytes = size_t{64} << 20)
        : limits_(limits), max_bytes_(max_bytes) {}
    SchemaCache(SchemaCache&&) = default;
    SchemaCache& operator=(SchemaCache&&) = default;

    struct Parsed {
        SchemaPtr schema;
        size_t bytes = 0;         // of its text and those of its references
        size_t memory_bytes = 0;  // a high estimate
    };
    /// Slow on a miss, so not for a shard. A miss fails once time_limit() is exceeded.
    base::Result<Parsed> parse(const State&, const Version&);

    size_t bytes() const { return bytes_; }
    /// Returns the time limit of the thread's current request. There is none unless its owner sets
    /// one.
    base::TimeLimit& time_limit() { return time_limit_; }

  private:
    struct Entry {
        StoredSchemaPtr stored;  // keeps the key's address from being reused
        Parsed parsed;
    };

    Limits limits_;
    size_t max_bytes_;
    size_t bytes_ = 0;
    base::TimeLimit time_limit_;
    std::list<Entry> entries_;  // most recently used first
    std::map<const StoredSchema*, std::list<Entry>::iterator> by_schema_;
};

}  // namespace registry
