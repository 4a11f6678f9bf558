#pragma once
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Authorization and quotas, with Kafka's rules, codes and names. All code here is pure.
namespace rights {

/// The values are the protocol's codes. A code from a request may have no name here; see
/// validation_error().
enum class ResourceType : int8_t {
    any = 1,  // in filters only
    topic = 2,
    group = 3,
    cluster = 4,
    transactional_id = 5,
    delegation_token = 6,
    user = 7,
    subject = 100,  // of the schema registry; ours, far from the codes that Kafka may add
};
enum class PatternType : int8_t {
    any = 1,    // in filters only
    match = 2,  // in filters only: all patterns that cover a name
    literal = 3,
    prefixed = 4,
};
enum class Operation : int8_t {
    any = 1,  // in filters only
    all = 2,
    read = 3,
    write = 4,
    create = 5,
    remove = 6,  // DELETE
    alter = 7,
    describe = 8,
    cluster_action = 9,
    describe_configs = 10,
    alter_configs = 11,
    idempotent_write = 12,
    create_tokens = 13,
    describe_tokens = 14,
    two_phase_commit = 15,
};
enum class Permission : int8_t {
    any = 1,  // in filters only
    deny = 2,
    allow = 3,
};

/// The name as Kafka prints it, such as "TRANSACTIONAL_ID"; "UNKNOWN" for a code without one.
std::string_view name(ResourceType);
std::string_view name(PatternType);
std::string_view name(Operation);
std::string_view name(Permission);

/// Parses a name as kafka-acls accepts or prints it, ignoring case: "DescribeConfigs",
/// "DESCRIBE_CONFIGS". Returns nullopt for an unknown name.
std::optional<ResourceType> resource_type(std::string_view);
std::optional<PatternType> pattern_type(std::string_view);
std::optional<Operation> operation(std::string_view);
std::optional<Permission> permission(std::string_view);

inline constexpr std::string_view kClusterName = "kafka-cluster";  // the one resource of its type
inline constexpr std::string_view kWildcard = "*";                 // any resource, any host
inline constexpr std::string_view kAnyone = "User:*";
inline constexpr std::string_view kGroupPrefix = "Group:";  // starts the principal of a user group

/// Matches one resource name, all names (the literal "*"), or all names with a prefix.
struct Pattern {
    ResourceType type{};
    std::string name;
    PatternType kind = PatternType::literal;

    bool covers(std::string_view resource) const {
        return kind == PatternType::prefixed ? resource.starts_with(name)
                                             : name == resource || name == kWildcard;
    }
    auto operator<=>(const Pattern&) const = default;
};

struct Acl {
    Pattern pattern;
    std::string principal;  // "User:ann", "Group:analysts", or kAnyone
    std::string host;       // an IP address, a range in CIDR notation, or kWildcard
    Operation operation{};
    Permission permission{};

    auto operator<=>(const Acl&) const = default;
};

/// Kafka's INVALID_REQUEST message for an invalid ACL; empty if it is valid.
std::string validation_error(const Acl&);
/// Also checks the address range, which ACLs stored by older releases need not satisfy.
std::string creation_error(const Acl&);

/// Whether the ACL is for an address range or a group. Releases before 0.3.0 ignore such an ACL.
bool names_range_or_group(const Acl&);

/// "ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)", as kafka-acls lists it.
std::string to_string(const Pattern&);
/// "(principal=User:ann, host=*, operation=READ, permissionType=ALLOW)", as kafka-acls lists it.
std::string entry_string(const Acl&);

/// The filter of DescribeAcls and DeleteAcls. A field that is nullopt or `any` matches everything.
struct AclFilter {
    ResourceType type = ResourceType::any;
    std::optional<std::string> name;
    PatternType kind = PatternType::any;
    std::optional<std::string> principal;
    std::optional<std::string> host;
    Operation operation = Operation::any;
    Permission permission = Permission::any;
    /// Whether the type `any` excludes subjects. Set for requests: Kafka's clients fail on a
    /// response with a resource type that they don't know.
    bool any_is_kafka_only = false;

    bool matches(const Acl&) const;
    /// Whether the filter can match an ACL with this pattern.
    bool matches(const Pattern&) const;
};

/// The INVALID_REQUEST message for a filter with an unknown code; empty if it is valid.
std::string validation_error(const AclFilter&);

}  // namespace rights
