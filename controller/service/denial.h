#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "kafka/errors.h"
#include "kafka/rights.h"
#include "security/rights/authorizer.h"

/// The wording of authorization decisions, shared by brokers, controllers and `moldau acl`.
namespace controller {

/// For the client. It does not name the resource, which the client may have given by id.
kafka::Error denial_error(const kafka::Right&, kafka::ErrorCode);

/// For the log: "User:ann from 10.0.0.7: READ on TOPIC:LITERAL:orders for Fetch, no ACL allows it".
std::string describe_decision(const rights::Client&, const kafka::Right&, std::string_view name,
                              const rights::Decision&);

/// What an operator can do about a denial; ends the log line.
std::string describe_remedy(const rights::Client&, const kafka::Right&, std::string_view name,
                            const rights::Decision&);

/// The shell command that allows exactly this. Nothing if an ACL would read a name as a wildcard,
/// or if a name can't be shown as it is.
std::optional<std::string> allow_command(std::string_view principal, rights::Operation,
                                         rights::ResourceType, std::string_view name);

}  // namespace controller
