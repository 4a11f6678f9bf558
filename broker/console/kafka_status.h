#pragma once
#include <optional>
#include <string>

#include "broker/console/session.h"

namespace broker::console {

/// The error of a partition, a group or another resource in a Kafka response, worded for people.
inline base::Status status_of_code(kafka::ErrorCode code,
                                   const std::optional<std::string>& message = {}) {
    using kafka::ErrorCode;
    switch (code) {
        case ErrorCode::none:
            return base::ok();
        case ErrorCode::cluster_authorization_failed:
        case ErrorCode::topic_authorization_failed:
        case ErrorCode::group_authorization_failed:
            return absl::PermissionDeniedError(told(code, message));
        case ErrorCode::unknown_topic_or_partition:
            return base::not_found("there is no such topic or partition");
        case ErrorCode::resource_not_found:
            return base::not_found(told(code, message));
        case ErrorCode::topic_already_exists:
            return base::precondition(told(code, message));
        case ErrorCode::invalid_config:
        case ErrorCode::invalid_partitions:
        case ErrorCode::invalid_replication_factor:
        case ErrorCode::invalid_request:
        case ErrorCode::invalid_topic_exception:
        case ErrorCode::policy_violation:
        case ErrorCode::unacceptable_credential:
            return base::invalid(told(code, message));
        case ErrorCode::offset_out_of_range:
            return absl::OutOfRangeError("the offset is not in the log");
        case ErrorCode::leader_not_available:
        case ErrorCode::not_leader_or_follower:
            return base::unavailable("no leader");
        default:
            return base::unavailable(told(code, message));
    }
}

/// The HTTP response for a status that is not OK.
inline http::Response refusal_for(const base::Status& status) {
    const auto why = base::message(status);
    if (absl::IsInvalidArgument(status)) return refusal(400, why);
    if (absl::IsPermissionDenied(status)) return refusal(403, why);
    if (absl::IsNotFound(status) || absl::IsOutOfRange(status)) return refusal(404, why);
    return refusal(absl::IsFailedPrecondition(status) ? 409 : 503, why);
}
inline http::Response refusal_for(kafka::ErrorCode code,
                                  const std::optional<std::string>& message = {}) {
    return refusal_for(status_of_code(code, message));
}

}  // namespace broker::console
