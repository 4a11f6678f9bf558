#pragma once
#include <functional>
#include <optional>
#include <string_view>

#include "broker/requests/call.h"
#include "common/kafka/rights.h"
#include "controller/decisions/requester.h"

/// Authorizes the client of a call. Without an authorizer every request is allowed.
namespace broker {

/// Logs nothing. For resources that the client did not request by name.
bool is_authorized(const Call&, const kafka::Right&, std::string_view name = rights::kClusterName);

/// Returns the error for the client, or none if it has the right. A denial is logged with
/// everything needed to grant it.
kafka::ErrorCode authorize(const Call&, const kafka::Right&,
                           std::string_view name = rights::kClusterName);
/// Like authorize(), with an error message that does not name the resource; nullopt if allowed.
std::optional<kafka::Error> authorization_error(const Call&, const kafka::Right&,
                                                std::string_view name = rights::kClusterName);

/// is_authorized() for names that are known only later, on any thread, by today's ACLs. Null if the
/// client may do everything.
std::function<bool(std::string_view name)> authorization_filter(const Call&, const kafka::Right&);

/// The identity with which the controller checks the client's rights again.
controller::Requester requester_of(const Call&);

/// The client's authorized operations on the resource, as Kafka's bit field; 0 if it may not even
/// describe the resource.
int32_t authorized_operations(const Call&, rights::ResourceType,
                              std::string_view name = rights::kClusterName);

}  // namespace broker
