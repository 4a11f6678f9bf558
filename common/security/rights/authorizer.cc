#include "common/security/rights/authorizer.h"

#include <algorithm>
#include <bit>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

namespace rights {

namespace {

/// The operations whose ALLOW or DENY ACLs apply to a requested operation.
struct RelevantOperations {
    Operations allowed;
    Operations denied;
};

constexpr RelevantOperations relevant_operations(Operation operation) {
    const Operations same = bit(operation) | bit(Operation::all);
    Operations implying = 0;
    if (operation == Operation::describe)
        implying = bit(Operation::read) | bit(Operation::write) | bit(Operation::remove) |
                   bit(Operation::alter);
    if (operation == Operation::describe_configs) implying = bit(Operation::alter_configs);
    return {.allowed = static_cast<Operations>(same | implying), .denied = same};
}

/// Finds the entries that apply to a client.
class EntryMatcher {
  public:
    explicit EntryMatcher(const Client& client) : client_(client) {}

    /// Calls `use` with each entry of the resource that applies to the client.
    template <class Use>
    void each_entry(const Acls::Resource& resource, Use use) const {
        const auto visit = [&](std::string_view principal) {
            for (const Acls::Entry& entry : resource.entries_of(principal))
                if (matches_host(entry)) use(entry);
        };
        visit(client_.principal);
        for (const std::string& group : client_.groups) visit(group);
        if (!client_.groups.empty()) visit("Group:*");
        visit(kAnyone);
    }

  private:
    /// Addresses are compared by value: Java, and so an ACL from Kafka, spells out IPv6's zeros.
    bool matches_host(const Acls::Entry& entry) const {
        if (entry.host == kWildcard || entry.host == client_.host) return true;
        if (!entry.addresses) return false;
        // A link-local address ends in its interface: "fe80::1%eth0".
        if (!address_)
            address_ = AddressRange::parse(client_.host.substr(0, client_.host.find('%')));
        return address_ && entry.addresses->contains(*address_);
    }

    const Client& client_;
    mutable std::optional<AddressRange> address_;  // parsed once an entry needs it
};

/// A decision made by `entry`. `found` has the entry's operations that apply to `requested`.
Decision by_acl(bool allowed, const Acls::Resource& resource, const Acls::Entry& entry,
                Operations found, Operation requested) {
    const bool same = (found & bit(requested)) != 0;
    return {.allowed = allowed,
            .reason = Decision::Reason::acl,
            .resource = &resource,
            .entry = &entry,
            .operation = same ? requested : static_cast<Operation>(std::countr_zero(found))};
}

}  // namespace

std::optional<Acl> Decision::acl() const {
    if (reason != Reason::acl) return std::nullopt;
    return Acl{resource->pattern, entry->principal, entry->host, operation,
               allowed ? Permission::allow : Permission::deny};
}

std::string to_string(const Decision& decision) {
    switch (decision.reason) {
        case Decision::Reason::super_user:
            return "super user";
        case Decision::Reason::none_allows:
            return "no ACL allows it";
        case Decision::Reason::none_applies:
            return "no ACL applies to the resource";
        case Decision::Reason::not_loaded:
            return "the ACLs are not loaded yet";
        case Decision::Reason::acl:
            break;
    }
    const Acl acl = *decision.acl();
    return entry_string(acl) + " for " + to_string(acl.pattern);
}

bool Authorizer::is_super_user(const Client& client) const {
    const auto listed = [this](std::string_view principal) {
        return settings_.super_users.contains(principal);
    };
    return listed(client.principal) || std::ranges::any_of(client.groups, listed);
}

Decision Authorizer::decide(const Client& client, Operation operation, ResourceType type,
                            std::string_view name) const {
    if (is_super_user(client)) return {.allowed = true, .reason = Decision::Reason::super_user};
    if (!acls_) return {.reason = Decision::Reason::not_loaded};
    const RelevantOperations relevant = relevant_operations(operation);
    const EntryMatcher matcher(client);
    bool applies = false;
    std::optional<Decision> denial;
    std::optional<Decision> permission;
    acls_->each_on(type, name, [&](const Acls::Resource& resource) {
        applies = true;
        matcher.each_entry(resource, [&](const Acls::Entry& entry) {
            if (const Operations found = entry.denied & relevant.denied; found != 0 && !denial)
                denial = by_acl(false, resource, entry, found, operation);
            if (const Operations found = entry.allowed & relevant.allowed;
                found != 0 && !permission)
                permission = by_acl(true, resource, entry, found, operation);
        });
    });
    if (denial) return *denial;
    if (permission) return *permission;
    if (applies) return {.reason = Decision::Reason::none_allows};
    return {.allowed = settings_.allow_if_no_acl, .reason = Decision::Reason::none_applies};
}

Operations Authorizer::allowed(const Client& client, ResourceType type,
                               std::string_view name) const {
    Operations out = 0;
    for (Operations left = operations_of(type); left != 0; left &= left - 1) {
        const auto operation = static_cast<Operation>(std::countr_zero(left));
        if (decide(client, operation, type, name)) out |= bit(operation);
    }
    return out;
}

Decision Authorizer::decide_on_any(const Client& client, Operation operation,
                                   ResourceType type) const {
    // Only "*" covers the empty name, so an ALLOW for it allows some name, and a DENY for it
    // denies every name.
    const Decision on_all = decide(client, operation, type, "");
    if (on_all.allowed || on_all.reason == Decision::Reason::acl ||
        on_all.reason == Decision::Reason::not_loaded)
        return on_all;
    const RelevantOperations relevant = relevant_operations(operation);
    const EntryMatcher matcher(client);
    Decision out;
    const auto allows = [&](const Acls::Resource& resource) {
        bool any = false;
        matcher.each_entry(resource, [&](const Acls::Entry& entry) {
            const Operations found = entry.allowed & relevant.allowed;
            if (found == 0 || any) return;
            any = true;
            out = by_acl(true, resource, entry, found, operation);
        });
        return any;
    };
    const auto denies = [&](const Acls::Resource& resource) {
        bool any = false;
        matcher.each_entry(resource, [&](const Acls::Entry& entry) {
            any |= (entry.denied & relevant.denied) != 0;
        });
        return any;
    };
    return acls_->has_allowed_resource(type, allows, denies) ? out : Decision{};
}

Operations operations_of(ResourceType type) {
    using enum Operation;
    const auto set = [](auto... operations) {
        return static_cast<Operations>((bit(operations) | ...));
    };
    switch (type) {
        case ResourceType::topic:
            return set(read, write, create, remove, alter, describe, describe_configs,
                       alter_configs);
        case ResourceType::group:
            return set(read, remove, describe, describe_configs, alter_configs);
        case ResourceType::cluster:
            return set(create, alter, describe, cluster_action, describe_configs, alter_configs,
                       idempotent_write);
        case ResourceType::transactional_id:
            return set(write, describe, two_phase_commit);
        case ResourceType::delegation_token:
            return set(describe);
        case ResourceType::user:
            return set(create_tokens, describe_tokens);
        case ResourceType::subject:
            return set(read, write, remove, describe, describe_configs, alter_configs);
        case ResourceType::any:
            break;
    }
    return 0;
}

base::Result<Authorizer::Principals> super_users(std::string_view setting) {
    Authorizer::Principals out;
    for (const auto part : absl::StrSplit(std::string(setting), ';', absl::SkipWhitespace())) {
        std::string one(absl::StripAsciiWhitespace(part));
        if (one.find(':') == std::string::npos)
            return base::invalid("super.users: \"" + one + "\" is no principal such as User:admin");
        out.insert(std::move(one));
    }
    return out;
}

}  // namespace rights
