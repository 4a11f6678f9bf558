#pragma once
#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace io::kerberos {

/// Returns the principals for which the file has keys, each with its realm.
base::Result<std::set<std::string>> principals_in_keytab(const std::string& path);

/// Returns whether `wanted` is among the principals. A name without a realm matches in any realm.
bool has_principal(const std::set<std::string>& principals, std::string_view wanted);

}  // namespace io::kerberos
