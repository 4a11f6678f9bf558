#include "controller/decisions/security.h"

#include "metadata/features.h"

namespace controller {

using kafka::Error;
using kafka::ErrorCode;

std::optional<Error> level_refusal(const metadata::Image& image) {
    if (metadata::security_served(image)) return std::nullopt;
    return Error{ErrorCode::unsupported_version,
                 "Users, ACLs and quotas need metadata.version 4: once every node runs this "
                 "version of Moldau, raise it with 'moldau cluster features upgrade'"};
}

Error too_many_changes() {
    return {ErrorCode::policy_violation,
            "At most " + std::to_string(max_changes) + " changes can be made in one request"};
}

}  // namespace controller
