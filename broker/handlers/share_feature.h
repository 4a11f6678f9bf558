#pragma once
#include <optional>

#include "broker/requests/call.h"
#include "common/kafka/errors.h"
#include "common/metadata/features.h"

namespace broker::handlers {

/// The error for requests to share groups while the cluster has them turned off.
inline std::optional<kafka::Error> share_groups_error(const Call& call) {
    if (metadata::share_groups_served(*call.local.newest)) return std::nullopt;
    return kafka::Error{
        kafka::ErrorCode::unsupported_version,
        "Share groups need share.version 1 or 2. Raise it with `moldau cluster upgrade`."};
}

}  // namespace broker::handlers
