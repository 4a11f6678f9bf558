#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/registry/core/candidate.h"

namespace registry {

/// The reasons why a schema is incompatible, each for the user; empty if it is compatible.
using Findings = std::vector<std::string>;

/// Compares with the versions that the subject's level demands.
Checked<Findings> compare_with_subject(const Workspace&, const Candidate&);

/// Registers nothing. With a `number`, which may be kLatest, it compares with that version alone.
Checked<Findings> check_compatibility(const Workspace&, const Submission&,
                                      std::optional<int32_t> number);

}  // namespace registry
