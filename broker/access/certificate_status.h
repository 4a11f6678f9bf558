#pragma once
#include <string>
#include <vector>

#include "base/time.h"
#include "security/identity/expiry.h"

namespace broker {

/// The certificates of one listener, for metrics and `moldau cluster status`.
struct CertificateStatus {
    std::string listener;
    std::vector<identity::Expiry> expiries;
    /// Why files that have changed are not in use; empty: they are.
    std::string keys_rejected;
    std::string crl_rejected;

    /// What an operator has to act on, a sentence each.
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
