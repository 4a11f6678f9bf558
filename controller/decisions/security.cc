#include "controller/decisions/security.h"

#include "common/metadata/features.h"

namespace controller {

using kafka::Error;
using kafka::ErrorCode;

Error needs_level(const std::string& subject, int16_t level) {
    return {ErrorCode::unsupported_version,
            subject + " need metadata.version " + std::to_string(level) +
                ": once every node runs this version of Moldau, raise it with "
                "'moldau cluster features upgrade'"};
}

std::optional<Error> level_refusal(const metadata::Image& image) {
    if (metadata::security_served(image)) return std::nullopt;
    return needs_level("Users, ACLs and quotas", metadata::kLevelWithSecurity);
}

Error too_many_changes() {
    return {ErrorCode::policy_violation,
            "At most " + std::to_string(max_changes) + " changes can be made in one request"};
}

}  // namespace controller
