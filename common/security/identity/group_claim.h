#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/status.h"

namespace identity {

/// Microsoft Entra ID puts at most 200 groups in a token.
constexpr size_t kMaxGroups = 200;
constexpr size_t kMaxGroupNameBytes = 256;
constexpr size_t kMaxGroupBytes = 12 << 10;  // total size of all names

/// The groups in a token's claim, sorted and unique; none if the claim is absent. `path` is a
/// claim's name, or nested names joined by dots ("realm_access.roles"); names may contain dots. A
/// string is one group.
///
/// A claim that is malformed, too large or incomplete is an error: dropping a group would bypass
/// the ACLs that deny it access.
base::Result<std::vector<std::string>> groups_in_claim(const nlohmann::json& claims,
                                                       std::string_view path);

}  // namespace identity
