#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace identity {

/// ssl.enabled.protocols must contain TLSv1.2 or TLSv1.3. Java's names of older versions are
/// allowed beside them, and have no effect.
inline base::Status check_tls_versions(const std::vector<std::string>& names) {
    const auto supported = [](const std::string& name) {
        return name == "TLSv1.2" || name == "TLSv1.3";
    };
    if (names.empty()) return base::invalid("ssl.enabled.protocols is empty");
    const bool any = std::ranges::any_of(names, supported);
    for (const std::string& name : names) {
        const bool obsolete =
            name == "TLSv1.1" || name == "TLSv1" || name == "SSLv3" || name == "SSLv2Hello";
        if (!supported(name) && !(any && obsolete))
            return base::invalid("ssl.enabled.protocols: " + name +
                                 " is not supported; there are TLSv1.2 and TLSv1.3");
    }
    return base::ok();
}

}  // namespace identity
