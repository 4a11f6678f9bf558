#include <algorithm>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "broker/shard/internal_topics.h"
#include "cli/cluster/acls.h"
#include "cli/cluster/describe.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "controller/service/denial.h"
#include "security/rights/address.h"
#include "security/rights/authorizer.h"

namespace cli {
namespace {

using Json = nlohmann::ordered_json;
using rights::Acl;
using rights::Operation;
using rights::Pattern;
using rights::PatternType;
using rights::Permission;
using rights::ResourceType;

std::string lower(std::string_view text) { return CLI::detail::to_lower(std::string(text)); }

/// "ann", "User:ann" or "Group:analysts".
std::string principal_of(const std::string& name) {
    return name.starts_with("User:") || name.starts_with(rights::kGroupPrefix) ? name
                                                                               : "User:" + name;
}

/// An ACL for such a name is valid, but hardly what was meant.
void warn_of_unlikely_principal(const std::string& name) {
    for (const char* type : {"User:", "Group:"})
        if (absl::StartsWithIgnoreCase(name, type) && !name.starts_with(type))
            std::fprintf(stderr, "warning: %s is taken as the name of a user; did you mean %s?\n",
                         name.c_str(), (type + name.substr(name.find(':') + 1)).c_str());
}

/// The resources that a command names, each by its type.
struct Resources {
    std::vector<std::string> topics, groups, ids, tokens, users;
    bool cluster = false;
    std::string kind;  // empty: not said

    void add_options(CLI::App& command) {
        each_once(command.add_option("--topic", topics, "Name of a topic; '*': all"));
        each_once(command.add_option("--group", groups, "Name of a consumer group"));
        each_once(command.add_option("--transactional-id", ids, "A transactional id"));
        each_once(command.add_option("--delegation-token", tokens, "Id of a delegation token"));
        each_once(command.add_option("--user-principal", users, "A user whose tokens it is about"));
        command.add_flag("--cluster", cluster, "The cluster itself");
    }
    void add_kind(CLI::App& command, const std::vector<std::string>& kinds) {
        command
            .add_option("--resource-pattern-type", kind,
                        "prefixed: all resources whose names begin so")
            ->check(CLI::IsMember(kinds));
    }

    std::vector<Pattern> patterns() const {
        std::vector<Pattern> out;
        const PatternType of = rights::pattern_type(kind).value_or(PatternType::literal);
        const auto add = [&](ResourceType type, const std::vector<std::string>& names) {
            for (const std::string& name : names) out.push_back({type, name, of});
        };
        add(ResourceType::topic, topics);
        add(ResourceType::group, groups);
        add(ResourceType::transactional_id, ids);
        add(ResourceType::delegation_token, tokens);
        add(ResourceType::user, users);
        if (cluster)
            out.push_back(
                {ResourceType::cluster, std::string(rights::kClusterName), PatternType::literal});
        return out;
    }
};

CLI::Validator is_operation() {
    return {[](const std::string& text) {
                const auto known = rights::operation(text);
                return known && *known != Operation::any
                           ? std::string()
                           : "'" + text +
                                 "' is no operation: there are read, write, create, delete, alter, "
                                 "describe, describe-configs, alter-configs, cluster-action, "
                                 "idempotent-write, two-phase-commit, create-tokens, "
                                 "describe-tokens and all";
            },
            ""};
}
/// Kafka's tools write DescribeConfigs, rpk describe_configs; people, describe-configs.
std::string with_underscores(std::string text) {
    std::ranges::replace(text, '-', '_');
    return text;
}

Json json_of(const Acl& acl) {
    return {{"principal", acl.principal},
            {"permission", lower(rights::name(acl.permission))},
            {"operation", lower(rights::name(acl.operation))},
            {"resource_type", lower(rights::name(acl.pattern.type))},
            {"resource", acl.pattern.name},
            {"pattern_type", lower(rights::name(acl.pattern.kind))},
            {"host", acl.host}};
}

void print(Format format, const char* key, const std::vector<Acl>& acls) {
    if (format == Format::json) {
        auto rows = Json::array();
        for (const Acl& acl : acls) rows.push_back(json_of(acl));
        print_json({{key, rows}});
        return;
    }
    Table table({"PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST"});
    for (const Acl& acl : acls)
        table.add({acl.principal, lower(rights::name(acl.permission)),
                   lower(rights::name(acl.operation)), lower(rights::name(acl.pattern.type)),
                   acl.pattern.name, lower(rights::name(acl.pattern.kind)), acl.host});
    table.print();
}

/// allow and deny.
struct AclAdd {
    Common common;
    Permission permission = Permission::allow;
    std::string principal;
    std::vector<std::string> operations;
    std::vector<std::string> hosts{std::string(rights::kWildcard)};
    Resources resources;
    bool producer = false;
    bool consumer = false;

    base::Status run() const {
        const std::vector<Acl> acls = named();
        if (acls.empty())
            return base::invalid(
                "what on which resource?\nSay --operation, --producer or --consumer, and --topic, "
                "--group, --transactional-id or --cluster.");
        for (const Acl& acl : acls)
            if (const std::string why = rights::why_not_creatable(acl); !why.empty())
                return base::invalid(why);
        warn_of_unlikely_principal(principal);
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        RETURN_IF_ERROR(client.retry([&] { return create_acls(client, acls); }));
        print(common.format, "added", acls);
        return base::ok();
    }

    std::vector<Acl> named() const {
        std::vector<Acl> out;
        for (const Pattern& pattern : resources.patterns())
            for (const Operation operation : operations_on(pattern.type))
                for (const std::string& host : hosts)
                    out.push_back({pattern, principal_of(principal), host, operation, permission});
        return out;
    }

    /// What a producer and a consumer need, as kafka-acls has it.
    std::vector<Operation> operations_on(ResourceType type) const {
        using enum Operation;
        std::vector<Operation> out;
        const auto add = [&](std::initializer_list<Operation> more) {
            for (const Operation one : more)
                if (std::ranges::find(out, one) == out.end()) out.push_back(one);
        };
        for (const std::string& one : operations) add({*rights::operation(one)});
        if (producer && type == ResourceType::topic) add({write, describe, create});
        if (producer && type == ResourceType::transactional_id) add({write, describe});
        if (consumer && type == ResourceType::topic) add({read, describe});
        if (consumer && type == ResourceType::group) add({read});
        return out;
    }
};

/// Which ACLs a command is about.
struct Selection {
    std::string principal;
    std::string host;
    std::string operation;
    Resources resources;

    void add_options(CLI::App& command) {
        command.add_option("PRINCIPAL", principal, "Only those of this user or group");
        command.add_option("--operation", operation, "Only those on this operation")
            ->transform(with_underscores)
            ->check(is_operation());
        command.add_option("--host", host, "Only those for this address or range");
        resources.add_options(command);
        resources.add_kind(command, {"any", "match", "literal", "prefixed"});
    }

    std::vector<rights::AclFilter> filters() const {
        rights::AclFilter common;
        if (!principal.empty()) common.principal = principal_of(principal);
        if (!host.empty()) common.host = host;
        if (!operation.empty()) common.operation = *rights::operation(operation);
        common.kind = rights::pattern_type(resources.kind).value_or(PatternType::any);
        std::vector<rights::AclFilter> out;
        for (const Pattern& pattern : resources.patterns()) {
            out.push_back(common);
            out.back().type = pattern.type;
            out.back().name = pattern.name;
        }
        if (out.empty()) out.push_back(common);
        return out;
    }
    bool empty() const {
        return principal.empty() && host.empty() && operation.empty() &&
               resources.patterns().empty();
    }
};

struct AclList {
    Common common;
    Selection selection;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        std::vector<Acl> all;
        for (const auto& filter : selection.filters()) {
            ASSIGN_OR_RETURN(const auto found,
                             client.retry([&] { return find_acls(client, filter); }));
            all.insert(all.end(), found.begin(), found.end());
        }
        print(common.format, "acls", all);
        return base::ok();
    }
};

struct AclRemove {
    Common common;
    Selection selection;
    bool all = false;

    base::Status run() const {
        if (selection.empty() != all)
            return base::invalid("which ACLs?\nName a principal or a resource, or say --all.");
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        std::vector<Acl> removed;
        for (const auto& filter : selection.filters()) {
            ASSIGN_OR_RETURN(const auto some,
                             client.retry([&] { return remove_acls(client, filter); }));
            removed.insert(removed.end(), some.begin(), some.end());
        }
        print(common.format, "removed", removed);
        return base::ok();
    }
};

/// Decides as a broker would, by what it tells of its rules.
struct AclExplain {
    Common common;
    std::string principal;
    std::string operation;
    std::string host = "127.0.0.1";
    std::vector<std::string> member_of;
    Resources resources;

    base::Status run() const {
        const auto patterns = resources.patterns();
        if (patterns.size() != 1)
            return base::invalid("on which resource?\nName one: --topic orders, for instance.");
        if (host.find('/') != std::string::npos)
            return base::invalid("--host " + host +
                                 " is a range\nGive the address of one client, such as 10.0.0.7.");
        const Pattern& on = patterns.front();
        if (on.type == rights::ResourceType::topic && broker::internal_topic(on.name) &&
            rights::operation(operation) == rights::Operation::write)
            return ending_with(Exit::unmet,
                               base::precondition("no client may write to the internal topic " +
                                                  on.name + ", whatever its ACLs"));
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto settings, client.retry([&] { return settings_of(client); }));
        ASSIGN_OR_RETURN(auto acls, client.retry([&] { return find_acls(client, {}); }));
        const rights::Authorizer authorizer(
            settings, std::make_shared<const rights::Acls>(rights::Acls{}.with(std::move(acls))));
        const std::string who = principal_of(principal);
        const auto memberships = groups();
        const auto decision = authorizer.decide({who, host, memberships},
                                                *rights::operation(operation), on.type, on.name);
        tell(who, on, decision);
        if (decision.allowed) return base::ok();
        return ending_with(Exit::unmet,
                           base::precondition(who + " is refused" + advice(who, on, decision)));
    }

    std::vector<std::string> groups() const {
        std::vector<std::string> out;
        out.reserve(member_of.size());
        for (const std::string& name : member_of)
            out.push_back(name.starts_with(rights::kGroupPrefix)
                              ? name
                              : std::string(rights::kGroupPrefix) + name);
        return out;
    }

    static base::Result<rights::Authorizer::Settings> settings_of(KafkaClient& client) {
        ASSIGN_OR_RETURN(const auto cluster, describe_cluster(client));
        if (cluster.brokers.empty()) return absl::AbortedError("no broker is known yet");
        ASSIGN_OR_RETURN(Connection * connection, client.any());
        ASSIGN_OR_RETURN(
            const auto configs,
            describe_configs(
                *connection, ConfigOf::broker, {std::to_string(cluster.brokers.front().broker_id)},
                std::vector<std::string>{"super.users", "allow.everyone.if.no.acl.found"},
                client.deadline()));
        rights::Authorizer::Settings out;
        for (const Config& config : configs) {
            if (config.name == "allow.everyone.if.no.acl.found")
                out.allow_if_no_acl = config.value == "true";
            if (config.name != "super.users") continue;
            ASSIGN_OR_RETURN(out.super_users, rights::super_users(config.value));
        }
        return out;
    }

    void tell(const std::string& who, const Pattern& on, const rights::Decision& decision) const {
        const std::string what = lower(rights::name(*rights::operation(operation)));
        const std::string type = lower(rights::name(on.type));
        if (common.format == Format::json) {
            const auto acl = decision.acl();
            print_json({{"principal", who},
                        {"operation", what},
                        {"resource_type", type},
                        {"resource", on.name},
                        {"host", host},
                        {"groups", groups()},
                        {"allowed", decision.allowed},
                        {"reason", rights::to_string(decision)},
                        {"acl", acl ? json_of(*acl) : Json(nullptr)}});
            return;
        }
        std::printf("%s may%s %s %s %s: %s\n", who.c_str(), decision.allowed ? "" : " not",
                    what.c_str(), type.c_str(), on.name.c_str(),
                    rights::to_string(decision).c_str());
        std::fflush(stdout);
        std::fprintf(stderr, "%s\n", assumptions().c_str());
    }

    std::string assumptions() const {
        return "for a client from " + host +
               (rights::AddressRange::parse(host) ? "" : ", which is no IP address") +
               " (--host), in " +
               (member_of.empty() ? "no group" : absl::StrJoin(groups(), " and ")) +
               " (--member-of)";
    }

    /// What would grant it.
    std::string advice(const std::string& who, const Pattern& on,
                       const rights::Decision& decision) const {
        if (decision.acl()) return "\nAn ACL that denies takes precedence; see moldau acl remove.";
        const auto command =
            controller::allow_command(who, *rights::operation(operation), on.type, on.name);
        return command ? "\nTo allow it: " + *command : "";
    }
};

void add_change(CLI::App& acl, Chosen& chosen, const std::string& name, Permission permission,
                const std::string& text) {
    auto [command, add] = add_command<AclAdd>(acl, chosen, name, text);
    add->permission = permission;
    command
        ->add_option("PRINCIPAL", add->principal,
                     "A user: ann, User:CN=app; a group: Group:analysts; '*': everybody")
        ->required();
    each_once(
        command->add_option("--operation", add->operations, "read, write, describe, … or all"))
        ->transform(with_underscores)
        ->check(is_operation());
    command->add_flag("--producer", add->producer, "What a producer needs");
    command->add_flag("--consumer", add->consumer, "What a consumer needs");
    add->resources.add_options(*command);
    add->resources.add_kind(*command, {"literal", "prefixed"});
    each_once(command->add_option("--host", add->hosts,
                                  "Only from this IP address, or range such as 10.0.0.0/8"));
    add_common_options(*command, add->common);
}

}  // namespace

void add_acl(CLI::App& app, Chosen& chosen) {
    CLI::App* acl = app.add_subcommand("acl", "Say who may do what");
    acl->require_subcommand(1);
    add_change(*acl, chosen, "allow", Permission::allow, "Allow a user something");
    add_change(*acl, chosen, "deny", Permission::deny,
               "Deny a user something, whatever else allows it");

    auto [list, list_options] = add_command<AclList>(*acl, chosen, "list", "List ACLs");
    list_options->selection.add_options(*list);
    add_common_options(*list, list_options->common);

    auto [remove, remove_options] = add_command<AclRemove>(*acl, chosen, "remove", "Remove ACLs");
    remove_options->selection.add_options(*remove);
    remove->add_flag("--all", remove_options->all, "All that there are");
    add_common_options(*remove, remove_options->common);

    auto [explain, explain_options] = add_command<AclExplain>(
        *acl, chosen, "explain",
        "Say whether a user may do something, and by which rule; exit code 3 if not");
    explain->add_option("PRINCIPAL", explain_options->principal, "The user, or Group:NAME")
        ->required();
    explain->add_option("OPERATION", explain_options->operation, "read, write, describe, …")
        ->required()
        ->transform(with_underscores)
        ->check(is_operation());
    explain->add_option("--host", explain_options->host, "The address that it comes from")
        ->capture_default_str();
    each_once(explain->add_option("--member-of", explain_options->member_of,
                                  "A group that the user's token names"))
        ->allow_extra_args(false);
    explain_options->resources.add_options(*explain);
    add_common_options(*explain, explain_options->common);
}

}  // namespace cli
