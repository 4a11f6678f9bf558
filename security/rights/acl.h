#pragma once
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Who may do what. All of it is pure, with Kafka's rules, codes and names.
namespace rights {

/// The codes are those of the protocol. One that came from there may have no name here; see
/// why_invalid().
enum class ResourceType : int8_t {
    any = 1,  // in filters only
    topic = 2,
    group = 3,
    cluster = 4,
    transactional_id = 5,
    delegation_token = 6,
    user = 7,
};
enum class PatternType : int8_t {
    any = 1,    // in filters only
    match = 2,  // in filters only: all patterns that a name falls under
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

/// As Kafka prints them, "TRANSACTIONAL_ID"; "UNKNOWN" for a code without a name.
std::string_view name(ResourceType);
std::string_view name(PatternType);
std::string_view name(Operation);
std::string_view name(Permission);

/// From a name as kafka-acls takes and prints them: "DescribeConfigs", "DESCRIBE_CONFIGS", in any
/// case. Nothing: there is no such name.
std::optional<ResourceType> resource_type(std::string_view);
std::optional<PatternType> pattern_type(std::string_view);
std::optional<Operation> operation(std::string_view);
std::optional<Permission> permission(std::string_view);

inline constexpr std::string_view kClusterName = "kafka-cluster";  // the one resource of its type
inline constexpr std::string_view kWildcard = "*";                 // any resource, any host
inline constexpr std::string_view kAnyone = "User:*";
inline constexpr std::string_view kGroupPrefix = "Group:";  // of the principal of a group of users

/// Names of resources: one, all ("*", literal), or those that begin so.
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

/// Why it can't be created, in Kafka's words (INVALID_REQUEST); empty: it can.
std::string why_invalid(const Acl&);
/// The same with a check of its address range, which ACLs that older releases stored need not pass.
std::string why_not_creatable(const Acl&);

/// Whether it is for an address range or a group. Releases before 0.3.0 ignore such an ACL.
bool names_range_or_group(const Acl&);

/// "ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)", as kafka-acls lists it.
std::string to_string(const Pattern&);
/// "(principal=User:ann, host=*, operation=READ, permissionType=ALLOW)", which follows it there.
std::string entry_string(const Acl&);

/// What DescribeAcls and DeleteAcls ask for. Nothing, or `any`: all of them.
struct AclFilter {
    ResourceType type = ResourceType::any;
    std::optional<std::string> name;
    PatternType kind = PatternType::any;
    std::optional<std::string> principal;
    std::optional<std::string> host;
    Operation operation = Operation::any;
    Permission permission = Permission::any;

    bool matches(const Acl&) const;
    /// Whether it matches any ACL of the pattern.
    bool matches(const Pattern&) const;
};

/// Why it can't be asked for (INVALID_REQUEST): it has a code without a name. Empty: it can.
std::string why_invalid(const AclFilter&);

}  // namespace rights
