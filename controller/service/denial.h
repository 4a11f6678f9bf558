#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "common/kafka/errors.h"
#include "common/kafka/rights.h"
#include "common/security/rights/authorizer.h"

/// The wording of authorization decisions, shared by brokers, controllers and `moldau acl`.
namespace controller {

/// The error for the client. It omits the resource's name, as the client may know only its id.
kafka::Error denial_error(const kafka::Right&, kafka::ErrorCode);

/// For the log: "User:ann from 10.0.0.7: READ on TOPIC:LITERAL:orders for Fetch, no ACL allows it".
std::string describe_decision(const rights::Client&, const kafka::Right&, std::string_view name,
                              const rights::Decision&);

/// Describes how an operator can resolve a denial. It ends the log line.
std::string describe_remedy(const rights::Client&, const kafka::Right&, std::string_view name,
                            const rights::Decision&);

/// The shell command that grants exactly this right. Returns nullopt if an ACL would treat a name
/// as a wildcard, or if a name can't be printed verbatim.
std::optional<std::string> allow_command(std::string_view principal, rights::Operation,
                                         rights::ResourceType, std::string_view name);

}  // namespace controller
