#pragma once
#include <optional>
#include <string_view>

#include "broker/requests/call.h"
#include "controller/decisions/requester.h"
#include "kafka/rights.h"

/// Whether the client of a call has the right to a resource. Without an authorizer everybody has
/// every right.
namespace broker {

/// Without a word in the log, for what the client has not asked for by name.
bool may(const Call&, const kafka::Right&, std::string_view name = rights::kClusterName);

/// What the client is told of the resource; ErrorCode::none: it has the right. What is refused is
/// told in the log, with all that is needed to allow it.
kafka::ErrorCode refusal(const Call&, const kafka::Right&,
                         std::string_view name = rights::kClusterName);
/// The same with a text for people, in which the resource has no name; nothing: it has the right.
std::optional<kafka::Error> why_refused(const Call&, const kafka::Right&,
                                        std::string_view name = rights::kClusterName);

/// What the controller needs to check the client's rights again.
controller::Requester requester_of(const Call&);

/// All that the client may do to the resource, as fields of authorized operations have it; 0 if it
/// may not even see it.
int32_t authorized_operations(const Call&, rights::ResourceType,
                              std::string_view name = rights::kClusterName);

}  // namespace broker
