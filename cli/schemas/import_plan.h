#pragma once
#include <cstddef>
#include <string>
#include <vector>

#include "cli/schemas/snapshot.h"

namespace cli {

/// The subject under which an import registers and deletes a schema, to use up its id.
inline constexpr const char* kReservationSubject = "moldau-import-reservation";

struct ImportStep {
    enum class Kind : uint8_t { unlock, copy, remove, reserve, configure, set_mode };

    Kind kind = Kind::copy;
    std::string description;
    /// A DELETE may find nothing to delete.
    std::vector<RegistryRequest> requests;
};

struct ImportPlan {
    /// In the order to apply them. If they stop anywhere, a new plan completes the import.
    std::vector<ImportStep> steps;
    /// Why the import can't be done. The steps are then incomplete.
    std::vector<std::string> conflicts;
    /// Settings of the source that are not copied.
    std::vector<std::string> omissions;
    /// The number of versions that the target has and the source lacks. They stay.
    size_t target_only = 0;
    /// The number of versions that the target has, and that the steps soft-delete.
    size_t deleted_in_target = 0;

    size_t count(ImportStep::Kind) const;
};

/// The steps after which `target` has all that `source` has. None, if it has that already. Pure.
ImportPlan plan_import(const RegistrySnapshot& source, const RegistrySnapshot& target);

base::Status apply_import_step(RegistryClient&, const ImportStep&);

}  // namespace cli
