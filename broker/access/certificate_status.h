#pragma once
#include <string>
#include <vector>

#include "common/base/time.h"
#include "common/security/identity/expiry.h"

namespace broker {

/// The certificates of one listener, for metrics and `moldau cluster status`.
struct CertificateStatus {
    std::string listener;
    std::vector<identity::Expiry> expiries;
    /// Why the changed files are not in use; empty if they are.
    std::string keys_rejected;
    std::string crl_rejected;

    /// The problems that need an operator's attention, one sentence each.
    std::vector<std::string> warnings(base::TimestampMs now) const {
        std::vector<std::string> out;
        const auto add = [&](const char* event, const std::string& text) {
            if (!text.empty()) out.push_back("listener " + listener + ": " + event + text);
        };
        add("", identity::expiry_warning(expiries, now));
        add("new keys are rejected: ", keys_rejected);
        add("the new revocation list is rejected: ", crl_rejected);
        return out;
    }
};

}  // namespace broker
