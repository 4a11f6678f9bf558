#pragma once
#include <string>
#include <vector>

#include "common/base/ids.h"

namespace base {

/// Formats broker ids for log lines: "0,2,1".
inline std::string broker_list(const std::vector<BrokerId>& ids) {
    std::string out;
    for (const BrokerId id : ids) out += (out.empty() ? "" : ",") + std::to_string(id.value);
    return out;
}

}  // namespace base
