#include <cstdio>
#include <nlohmann/json.hpp>

#include "absl/strings/match.h"
#include "cli/cluster/acls.h"
#include "cli/commands/security/acl_common.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/base/contains.h"

namespace cli {
namespace {

using rights::Acl;
using rights::Operation;
using rights::Pattern;
using rights::PatternType;
using rights::Permission;
using rights::ResourceType;

/// Warns of a miscapitalized type prefix: the ACL would be valid, but probably unintended.
void warn_of_unlikely_principal(const std::string& name) {
    for (const char* type : {"User:", "Group:"})
        if (absl::StartsWithIgnoreCase(name, type) && !name.starts_with(type))
            std::fprintf(stderr, "warning: %s is taken as the name of a user; did you mean %s?\n",
                         name.c_str(), (type + name.substr(name.find(':') + 1)).c_str());
}

void print_acls(Format format, const char* key, const std::vector<Acl>& acls) {
    if (format == Format::json) {
        auto rows = Json::array();
        for (const Acl& acl : acls) rows.push_back(cli::json_of(acl));
        print_json({{key, rows}});
        return;
    }
    Table table({"PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST"});
    for (const Acl& acl : acls)
        table.add({acl.principal, lower_name(acl.permission), lower_name(acl.operation),
                   lower_name(acl.pattern.type), acl.pattern.name, lower_name(acl.pattern.kind),
                   acl.host});
    table.print();
}

/// `acl allow` and `acl deny`.
struct AclAdd {
    Common common;
    Permission permission = Permission::allow;
    std::string principal;
    std::vector<std::string> operations;
    std::vector<std::string> hosts{std::string(rights::kWildcard)};
    AclResources resources;
    bool producer = false;
    bool consumer = false;

    base::Status run() const {
        const std::vector<Acl> acls = requested_acls();
        if (acls.empty())
            return base::invalid(
                "what on which resource?\nSay --operation, --producer or --consumer, and --topic, "
                "--group, --transactional-id, --subject or --cluster.");
        for (const Acl& acl : acls)
            if (const std::string reason = rights::creation_error(acl); !reason.empty())
                return base::invalid(reason);
        warn_of_unlikely_principal(principal);
        for (const std::string& host : hosts)
            if (const std::string warning = acl_host_warning(host); !warning.empty())
                print_warning(warning);
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        RETURN_IF_ERROR(client.retry([&] { return create_acls(client, acls); }));
        print_acls(common.format, "added", acls);
        return base::ok();
    }

    std::vector<Acl> requested_acls() const {
        std::vector<Acl> out;
        for (const Pattern& pattern : resources.patterns())
            for (const Operation operation : operations_on(pattern.type))
                for (const std::string& host : hosts)
                    out.push_back({pattern, acl_principal(principal), host, operation, permission});
        return out;
    }

    /// The --operation values, plus those that --producer and --consumer imply, as in kafka-acls.
    std::vector<Operation> operations_on(ResourceType type) const {
        using enum Operation;
        std::vector<Operation> out;
        const auto add = [&](std::initializer_list<Operation> more) {
            for (const Operation operation : more)
                if (!base::contains(out, operation)) out.push_back(operation);
        };
        for (const std::string& name : operations) add({*rights::operation(name)});
        if (producer && type == ResourceType::topic) add({write, describe, create});
        if (producer && type == ResourceType::transactional_id) add({write, describe});
        if (producer && type == ResourceType::subject) add({read, write, describe_configs});
        if (consumer && type == ResourceType::subject) add({read});
        if (consumer && type == ResourceType::topic) add({read, describe});
        if (consumer && type == ResourceType::group) add({read});
        return out;
    }
};

/// Selects the ACLs that a command operates on.
struct AclSelection {
    Common common;
    std::string principal;
    std::string host;
    std::string operation;
    AclResources resources;

    void add_options(CLI::App& command) {
        command.add_option("PRINCIPAL", principal, "Only those of this user or group");
        command.add_option("--operation", operation, "Only those on this operation")
            ->transform(with_underscores)
            ->check(acl_operation_validator());
        command.add_option("--host", host, "Only those for this address or range");
        resources.add_options(command);
        resources.add_kind(command, {"any", "match", "literal", "prefixed"});
    }

    std::vector<rights::AclFilter> filters() const {
        rights::AclFilter filter;
        if (!principal.empty()) filter.principal = acl_principal(principal);
        if (!host.empty()) filter.host = host;
        if (!operation.empty()) filter.operation = *rights::operation(operation);
        filter.kind = rights::pattern_type(resources.kind).value_or(PatternType::any);
        std::vector<rights::AclFilter> out;
        for (const Pattern& pattern : resources.patterns()) {
            out.push_back(filter);
            out.back().type = pattern.type;
            out.back().name = pattern.name;
        }
        if (out.empty()) out.push_back(filter);
        return out;
    }
    bool empty() const {
        return principal.empty() && host.empty() && operation.empty() &&
               resources.patterns().empty();
    }

    /// Calls `request` for each filter, and prints the ACLs that it returns under `key`.
    template <class Request>
    base::Status apply(Request request, const char* key) const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        std::vector<Acl> all;
        for (const auto& filter : filters()) {
            ASSIGN_OR_RETURN(const auto acls,
                             client.retry([&] { return request(client, filter); }));
            all.insert(all.end(), acls.begin(), acls.end());
        }
        print_acls(common.format, key, all);
        return base::ok();
    }
};

struct AclList : AclSelection {
    base::Status run() const { return apply(find_acls, "acls"); }
};

struct AclRemove : AclSelection {
    bool all = false;

    base::Status run() const {
        if (empty() != all)
            return base::invalid("which ACLs?\nName a principal or a resource, or say --all.");
        return apply(remove_acls, "removed");
    }
};

void add_grant_command(CLI::App& acl, Chosen& chosen, const std::string& name,
                       Permission permission, const std::string& text) {
    auto [command, add] = add_command<AclAdd>(acl, chosen, name, text);
    add->permission = permission;
    command
        ->add_option("PRINCIPAL", add->principal,
                     "A user: ann, User:CN=app; a group: Group:analysts; '*': everybody")
        ->required();
    each_once(
        command->add_option("--operation", add->operations, "read, write, describe, … or all"))
        ->transform(with_underscores)
        ->check(acl_operation_validator());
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
    CLI::App* acl = add_command_group(app, "acl", "Say who may do what");
    add_grant_command(*acl, chosen, "allow", Permission::allow, "Allow a user something");
    add_grant_command(*acl, chosen, "deny", Permission::deny,
                      "Deny a user something, whatever else allows it");

    auto [list, list_options] = add_command<AclList>(*acl, chosen, "list", "List ACLs");
    list_options->add_options(*list);
    add_common_options(*list, list_options->common);

    auto [remove, remove_options] = add_command<AclRemove>(*acl, chosen, "remove", "Remove ACLs");
    remove_options->add_options(*remove);
    remove->add_flag("--all", remove_options->all, "All that there are");
    add_common_options(*remove, remove_options->common);

    add_acl_explain(*acl, chosen);
}

}  // namespace cli
