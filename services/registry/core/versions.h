#pragma once
#include <cstdint>
#include <string_view>
#include <vector>

#include "services/registry/core/decision.h"
#include "services/registry/core/state.h"

namespace registry {

/// Whether a query sees soft-deleted versions.
enum class Deleted : uint8_t { excluded, included, only };

inline bool is_selected(const Version& version, Deleted deleted) {
    return deleted == Deleted::included || version.deleted == (deleted == Deleted::only);
}

/// In ascending order.
std::vector<const Version*> select_versions(const State&, std::string_view subject, Deleted);

/// `number` may be kLatest. Fails with subject_not_found or version_not_found.
Checked<const Version*> find_version(const State&, std::string_view subject, int32_t number,
                                     Deleted);

/// The target of a reference: that version, also if it is soft-deleted, or the latest live one.
Checked<const Version*> find_referenced_version(const State&, std::string_view subject,
                                                int32_t number);

Error subject_not_found(std::string_view subject);
Error version_not_found(std::string_view subject, int32_t number);

}  // namespace registry
