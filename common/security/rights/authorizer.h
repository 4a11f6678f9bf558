#pragma once
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/security/rights/acls.h"

namespace rights {

/// The principal and origin of a request.
struct Client {
    std::string_view principal;           // "User:ann"
    std::string_view host;                // its IP address as text
    std::span<const std::string> groups;  // "Group:analysts"
};

/// Whether an operation is allowed, and the reason.
struct Decision {
    enum class Reason : uint8_t {
        super_user,
        acl,
        none_allows,   // ACLs apply to the resource, but none of them allows it
        none_applies,  // there is no ACL for the resource: allow.everyone.if.no.acl.found decides
        not_loaded,    // denied for now; the client may retry
    };

    bool allowed = false;
    Reason reason = Reason::none_allows;
    /// The deciding ACL, if any. Valid for the lifetime of the authorizer.
    const Acls::Resource* resource = nullptr;
    const Acls::Entry* entry = nullptr;
    Operation operation{};

    explicit operator bool() const { return allowed; }
    std::optional<Acl> acl() const;
};

/// The reason as text: "super user", "no ACL allows it", or the ACL as kafka-acls lists it.
std::string to_string(const Decision&);

/// Kafka's StandardAuthorizer.
class Authorizer {
  public:
    using Principals = std::set<std::string, std::less<>>;
    struct Settings {
        Principals super_users;
        bool allow_if_no_acl = false;  // allow.everyone.if.no.acl.found
    };

    /// While `acls` is null (not loaded yet), only super users are allowed.
    Authorizer(Settings settings, std::shared_ptr<const Acls> acls)
        : settings_(std::move(settings)), acls_(std::move(acls)) {}
    /// Replaces the ACLs.
    void use(std::shared_ptr<const Acls> acls) { acls_ = std::move(acls); }

    /// Whether the client's principal, or one of its groups, is a super user.
    bool is_super_user(const Client&) const;
    Decision decide(const Client&, Operation, ResourceType, std::string_view name) const;
    /// All operations allowed to the client, as in the authorized_operations fields of responses.
    Operations allowed(const Client&, ResourceType, std::string_view name) const;
    /// Whether the client may perform the operation on at least one name of this resource type.
    Decision decide_on_any(const Client&, Operation, ResourceType) const;

  private:
    Settings settings_;
    std::shared_ptr<const Acls> acls_;
};

/// The operations that apply to a resource type.
Operations operations_of(ResourceType);

/// Parses super.users: "User:CN=b1,O=x;User:admin". The error names the invalid entry.
base::Result<Authorizer::Principals> super_users(std::string_view);

}  // namespace rights
