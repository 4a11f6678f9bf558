#pragma once
#include <set>
#include <string>

#include "common/base/status.h"

namespace io::kerberos {

/// Returns the principals for which the file has keys, each with its realm.
base::Result<std::set<std::string>> principals_in_keytab(const std::string& path);

}  // namespace io::kerberos
