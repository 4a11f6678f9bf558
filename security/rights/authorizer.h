#pragma once
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/status.h"
#include "security/rights/acls.h"

namespace rights {

/// Who asks, and from where.
struct Client {
    std::string_view principal;           // "User:ann"
    std::string_view host;                // the text of its IP address
    std::span<const std::string> groups;  // "Group:analysts"
};

/// Whether somebody may do something, and what decided it.
struct Decision {
    enum class Reason : uint8_t {
        super_user,
        acl,
        none_allows,   // ACLs apply to the resource, but none of them allows it
        none_applies,  // there is no ACL for the resource: allow.everyone.if.no.acl.found decides
        not_loaded,    // refused for now: the client may try again
    };

    bool allowed = false;
    Reason reason = Reason::none_allows;
    /// The ACL that decided, if one did. Valid as long as the authorizer.
    const Acls::Resource* resource = nullptr;
    const Acls::Entry* entry = nullptr;
    Operation operation{};

    explicit operator bool() const { return allowed; }
    std::optional<Acl> acl() const;
};

/// What decided, for people: "super user", "no ACL allows it", or the ACL as kafka-acls lists it.
std::string to_string(const Decision&);

/// Kafka's StandardAuthorizer.
class Authorizer {
  public:
    using Principals = std::set<std::string, std::less<>>;
    struct Settings {
        Principals super_users;
        bool allow_if_no_acl = false;  // allow.everyone.if.no.acl.found
    };

    /// Without ACLs, as none are loaded yet, only super users are let in.
    Authorizer(Settings settings, std::shared_ptr<const Acls> acls)
        : settings_(std::move(settings)), acls_(std::move(acls)) {}
    /// Other ACLs hold from now on.
    void use(std::shared_ptr<const Acls> acls) { acls_ = std::move(acls); }

    /// By its own principal, or by that of one of its groups.
    bool is_super_user(const Client&) const;
    Decision decide(const Client&, Operation, ResourceType, std::string_view name) const;
    /// All that the client may do, as fields of authorized operations tell it.
    Operations allowed(const Client&, ResourceType, std::string_view name) const;
    /// Whether there may be a resource of the type that the client may do it on, by any name.
    Decision decide_on_any(const Client&, Operation, ResourceType) const;

  private:
    /// If the ACLs need not be asked.
    std::optional<Decision> decide_without_acls(const Client&) const;

    Settings settings_;
    std::shared_ptr<const Acls> acls_;
};

/// What can be done to a resource of the type.
Operations operations_of(ResourceType);

/// The value of super.users: "User:CN=b1,O=x;User:admin". An error names what is no principal.
base::Result<Authorizer::Principals> super_users(std::string_view);

}  // namespace rights
