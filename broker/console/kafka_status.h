#pragma once
#include <optional>
#include <string>

#include "broker/console/session.h"

namespace broker::console {

/// Converts the error of a partition, group or other resource into a status to show to the user.
inline base::Status status_of_code(kafka::ErrorCode code,
                                   const std::optional<std::string>& message = {}) {
    using kafka::ErrorCode;
    switch (code) {
        case ErrorCode::none:
            return base::ok();
        case ErrorCode::cluster_authorization_failed:
        case ErrorCode::topic_authorization_failed:
        case ErrorCode::group_authorization_failed:
            return absl::PermissionDeniedError(error_text(code, message));
        case ErrorCode::unknown_topic_or_partition:
            return base::not_found("there is no such topic or partition");
        case ErrorCode::resource_not_found:
            return base::not_found(error_text(code, message));
        case ErrorCode::topic_already_exists:
            return base::precondition(error_text(code, message));
        case ErrorCode::invalid_config:
        case ErrorCode::invalid_partitions:
        case ErrorCode::invalid_replication_factor:
        case ErrorCode::invalid_request:
        case ErrorCode::invalid_topic_exception:
        case ErrorCode::policy_violation:
        case ErrorCode::unacceptable_credential:
            return base::invalid(error_text(code, message));
        case ErrorCode::offset_out_of_range:
            return absl::OutOfRangeError("the offset is not in the log");
        case ErrorCode::leader_not_available:
        case ErrorCode::not_leader_or_follower:
            return base::unavailable("no leader");
        default:
            return base::unavailable(error_text(code, message));
    }
}

/// The same for the status of an operation of common/kafka_client/.
inline base::Status user_status(const base::Status& status) {
    const auto [code, message] = kafka_client::kafka_error(status);
    return code == kafka::ErrorCode::none ? status : status_of_code(code, message);
}

/// The HTTP response for a status that is not OK.
inline http::Response error_response_for(const base::Status& status) {
    const auto reason = base::message(status);
    if (absl::IsInvalidArgument(status)) return error_response(400, reason);
    if (absl::IsPermissionDenied(status)) return error_response(403, reason);
    if (absl::IsNotFound(status) || absl::IsOutOfRange(status)) return error_response(404, reason);
    return error_response(absl::IsFailedPrecondition(status) ? 409 : 503, reason);
}
inline http::Response error_response_for(kafka::ErrorCode code,
                                         const std::optional<std::string>& message = {}) {
    return error_response_for(status_of_code(code, message));
}

}  // namespace broker::console
