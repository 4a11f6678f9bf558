#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace controller {

/// How the ACLs apply to a client, by the settings of the broker that it is connected to. The
/// values are those of proto/controller.proto.
enum class AclCheck : uint8_t {
    unspecified = 0,      // the broker is older than 0.3.0
    none = 1,             // a super user, or the broker has no authorizer
    deny_if_no_acl = 2,   // the default
    allow_if_no_acl = 3,  // allow.everyone.if.no.acl.found
};

/// The client that a broker asks for.
struct Requester {
    std::string principal;  // "User:ann"; empty: a node asks for itself, or is too old to say
    std::string client_id;
    std::string host;                 // numeric address
    std::vector<std::string> groups;  // "Group:analysts"
    AclCheck acl_check = AclCheck::unspecified;

    bool operator==(const Requester&) const = default;
};

}  // namespace controller
