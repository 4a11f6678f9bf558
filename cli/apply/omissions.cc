// The options that decide how a cluster behaves, but that the files can't declare.
#include <algorithm>
#include <ranges>

#include "cli/apply/export.h"
#include "cli/apply/session.h"
#include "common/kafka/messages/list_config_resources.h"

namespace cli::apply {
namespace {

base::Result<std::vector<std::string>> cluster_option_names(KafkaClient& client) {
    ASSIGN_OR_RETURN(Connection* const broker, client.any());
    ASSIGN_OR_RETURN(const auto configs, describe_configs(*broker, ConfigOf::broker, {""},
                                                          std::nullopt, client.deadline()));
    std::vector<std::string> out;
    // That option is listed even if it is not set. The topics that inherit it show its value.
    for (const Config& config : configs)
        if (config.name != "min.insync.replicas") out.push_back(config.name);
    return out;
}

base::Result<std::vector<std::string>> groups_with_options(KafkaClient& client) {
    constexpr auto group = static_cast<int8_t>(ConfigOf::group);
    std::vector<std::string> out;
    ASSIGN_OR_RETURN(const Connection* broker, client.any());
    if (!broker->serves(kafka::ApiKey::list_config_resources)) return out;
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::ListConfigResourcesResponse>(
                                              kafka::ListConfigResourcesRequest{{group}}));
    RETURN_IF_ERROR(check_error(response.error_code, "can't list the groups with options"));
    for (const auto& row : response.config_resources)
        if (row.resource_type == group) out.push_back(row.resource_name);
    return out;
}

}  // namespace

std::vector<std::string> omitted_options(Session& session, const ClusterState& state,
                                         bool is_whole_cluster) {
    constexpr size_t max_names = 20;
    std::vector<std::string> out;
    const auto add = [&](const std::string& options, const char* command,
                         const base::Result<std::vector<std::string>>& names) {
        if (!names.ok())
            out.push_back("the export omits " + options +
                          ", if any: " + base::message(names.status()));
        else if (!names->empty())
            out.push_back("the export omits " + options + " (" + abridged(*names, max_names) +
                          "); on another cluster, set them with " + command);
    };
    add("the values that topics inherit from the brokers", "moldau broker alter --all",
        std::vector(state.inherited_configs.begin(), state.inherited_configs.end()));
    if (std::ranges::any_of(state.quotas | std::views::keys, has_ambiguous_name))
        out.emplace_back(
            "the export omits the quotas of a user or client id that is called <default>, because "
            "a file means all others by that name");
    if (!is_whole_cluster) return out;
    add("the cluster's options", "moldau broker alter --all", session.retry(cluster_option_names));
    add("the options of groups", "moldau group config", session.retry(groups_with_options));
    return out;
}

}  // namespace cli::apply
