#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace controller {

/// How ACLs apply to a client, according to the settings of the broker it is connected to. The
/// values match proto/controller.proto.
enum class AclCheck : uint8_t {
    unspecified = 0,      // the broker is older than 0.3.0
    none = 1,             // a super user, or the broker has no authorizer
    deny_if_no_acl = 2,   // the default
    allow_if_no_acl = 3,  // allow.everyone.if.no.acl.found
};

/// The client on whose behalf a broker forwards a request.
struct Requester {
    std::string principal;  // "User:ann"; empty for a node's own request, or from an old broker
    std::string client_id;
    std::string host;                 // numeric address
    std::vector<std::string> groups;  // "Group:analysts"
    AclCheck acl_check = AclCheck::unspecified;

    bool operator==(const Requester&) const = default;
};

}  // namespace controller
