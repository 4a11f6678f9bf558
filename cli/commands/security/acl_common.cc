#include "cli/commands/security/acl_common.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace cli {

void AclResources::add_options(CLI::App& command) {
    each_once(command.add_option("--topic", topics, "Name of a topic; '*': all"));
    each_once(command.add_option("--group", groups, "Name of a consumer group"));
    each_once(command.add_option("--transactional-id", ids, "A transactional id"));
    each_once(command.add_option("--delegation-token", tokens, "Id of a delegation token"));
    each_once(command.add_option("--user-principal", users, "A user whose tokens it is about"));
    each_once(command.add_option("--subject", subjects, "A subject of the schema registry"));
    command.add_flag("--cluster", cluster, "The cluster itself");
}

void AclResources::add_kind(CLI::App& command, const std::vector<std::string>& kinds) {
    command
        .add_option("--resource-pattern-type", kind, "prefixed: all resources whose names begin so")
        ->check(CLI::IsMember(kinds));
}

std::vector<rights::Pattern> AclResources::patterns() const {
    std::vector<rights::Pattern> out;
    const rights::PatternType pattern_type =
        rights::pattern_type(kind).value_or(rights::PatternType::literal);
    const auto add = [&](rights::ResourceType type, const std::vector<std::string>& names) {
        for (const std::string& name : names) out.push_back({type, name, pattern_type});
    };
    add(rights::ResourceType::topic, topics);
    add(rights::ResourceType::group, groups);
    add(rights::ResourceType::transactional_id, ids);
    add(rights::ResourceType::delegation_token, tokens);
    add(rights::ResourceType::user, users);
    add(rights::ResourceType::subject, subjects);
    if (cluster)
        out.push_back({rights::ResourceType::cluster, std::string(rights::kClusterName),
                       rights::PatternType::literal});
    return out;
}

CLI::Validator acl_operation_validator() {
    return {[](const std::string& text) {
                const auto known = rights::operation(text);
                return known && *known != rights::Operation::any
                           ? std::string()
                           : "'" + text +
                                 "' is no operation: there are read, write, create, delete, alter, "
                                 "describe, describe-configs, alter-configs, cluster-action, "
                                 "idempotent-write, two-phase-commit, create-tokens, "
                                 "describe-tokens and all";
            },
            ""};
}

std::string with_underscores(std::string text) {
    std::ranges::replace(text, '-', '_');
    return text;
}

nlohmann::ordered_json json_of(const rights::Acl& acl) {
    return {{"principal", acl.principal},
            {"permission", lower_name(acl.permission)},
            {"operation", lower_name(acl.operation)},
            {"resource_type", lower_name(acl.pattern.type)},
            {"resource", acl.pattern.name},
            {"pattern_type", lower_name(acl.pattern.kind)},
            {"host", acl.host}};
}

}  // namespace cli
