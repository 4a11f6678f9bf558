#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/schemas/registry_client.h"

namespace cli {

/// The values that a subject, a context or the registry has of its own.
struct ScopeSettings {
    /// JSON texts by the field's name in PUT /config.
    std::map<std::string, std::string> config = {};
    std::string mode = {};  // empty: inherited

    bool operator==(const ScopeSettings&) const = default;
};

/// All that the REST API shows of a registry.
struct RegistrySnapshot {
    std::map<SubjectVersion, RegisteredSchema> versions;
    /// Holds the settings of the default context (""), each other one (":.eu:"), each subject, and
    /// kGlobalScope if it has any.
    std::map<std::string, ScopeSettings> scopes;
    /// By context. Permanently deleted schemas count, if the registry reports them.
    std::map<std::string, int32_t> highest_ids;
    /// The subjects whose level NONE was dropped, because it may mean that they have none.
    std::vector<std::string> without_level = {};
};

/// Reports that `done` of `total` items are finished.
using OnProgress = std::function<void(size_t done, size_t total)>;

struct SnapshotOptions {
    std::set<std::string> excluded_subjects = {};
    /// These are read even if no list has them, as is the case while they have no versions.
    std::set<std::string> other_scopes = {};
};

/// Uses only routes that old registries have too, and is not atomic.
base::Result<RegistrySnapshot> read_snapshot(RegistryClient&, const SnapshotOptions&,
                                             const OnProgress&);

}  // namespace cli
