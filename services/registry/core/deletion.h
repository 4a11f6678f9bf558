#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "services/registry/core/decision.h"
#include "services/registry/core/state.h"

/// A soft deletion hides a version, but its id still resolves. Only then can it be deleted
/// permanently. Neither the id nor the version's number is ever assigned again.
namespace registry {

/// `number` may be kLatest. The result is the number of the deleted version.
Checked<Decision<int32_t>> delete_version(const State&, const std::string& subject, int32_t number,
                                          bool permanent);

/// The result is the numbers of the deleted versions.
Checked<Decision<std::vector<int32_t>>> delete_subject(const State&, const std::string& subject,
                                                       bool permanent);

}  // namespace registry
