#pragma once
#include <string>
#include <vector>

#include "cli/cluster/acls.h"
#include "cli/terminal/command.h"
#include "common/security/rights/acl.h"
#include "nlohmann/json_fwd.hpp"

// Options and output shared by the `moldau acl` subcommands.
namespace cli {

/// The resources named on the command line, by type.
struct AclResources {
    std::vector<std::string> topics, groups, ids, tokens, users, subjects;
    bool cluster = false;
    std::string kind;  // --resource-pattern-type; empty if not given

    void add_options(CLI::App& command);
    void add_kind(CLI::App& command, const std::vector<std::string>& kinds);
    std::vector<rights::Pattern> patterns() const;
};

CLI::Validator acl_operation_validator();
/// Accepts describe-configs besides DescribeConfigs (Kafka's tools) and describe_configs (rpk).
std::string with_underscores(std::string text);

nlohmann::ordered_json json_of(const rights::Acl& acl);

}  // namespace cli
