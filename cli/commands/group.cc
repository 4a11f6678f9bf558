#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/client/kafka_client.h"
#include "cli/cluster/groups.h"
#include "cli/commands/group_seek.h"
#include "cli/commands/group_view.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

struct GroupDelete {
    Common common;
    std::vector<std::string> groups;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        for (const std::string& group : groups)
            RETURN_IF_ERROR(client.retry([&] { return delete_group(client, group); }));
        if (common.format == Format::json) print_json({{"deleted", groups}});
        else
            for (const std::string& group : groups) std::printf("deleted %s\n", group.c_str());
        return base::ok();
    }
};

}  // namespace

void add_group(CLI::App& app, Chosen& chosen) {
    CLI::App* group =
        app.add_subcommand("group", "Show and delete consumer groups, and reset their offsets");
    group->require_subcommand(1);

    auto [list, list_options] =
        add_command<GroupList>(*group, chosen, "list", "List groups and their lag");
    add_common_options(*list, list_options->common);

    auto [describe, describe_options] = add_command<GroupDescribe>(
        *group, chosen, "describe", "Show a group's members, committed offsets and lag");
    add_common_options(*describe, describe_options->common);
    describe->add_option("GROUP", describe_options->groups, "Names")->required();

    auto [remove, remove_options] = add_command<GroupDelete>(
        *group, chosen, "delete", "Delete groups without members, and what they have committed");
    add_common_options(*remove, remove_options->common);
    remove->add_option("GROUP", remove_options->groups, "Names")->required();

    add_group_seek(*group, chosen);
}

}  // namespace cli
