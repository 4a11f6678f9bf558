#include "cli/local/variables.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_join.h"
#include "cli/local/properties.h"
#include "cli/local/security.h"
#include "cli/node/configuration.h"
#include "cli/terminal/prompt.h"
#include "common/base/options.h"
#include "common/config/listener_key.h"

namespace cli::local {
namespace {

constexpr std::string_view kDirectoryOptions[] = {"log.dirs", "log.dir", "metadata.log.dir"};

constexpr std::string_view kTopologyOptions[] = {"node.id",
                                                 "broker.id",
                                                 "process.roles",
                                                 "listeners",
                                                 "advertised.listeners",
                                                 "listener.security.protocol.map",
                                                 "controller.listener.names",
                                                 "inter.broker.listener.name",
                                                 "security.inter.broker.protocol",
                                                 "controller.quorum.voters",
                                                 "controller.quorum.bootstrap.servers",
                                                 "http.listener",
                                                 "schema.registry.listener",
                                                 "local.faults.file"};

/// The options of Security::broker_options(), with the types and passwords of their files.
constexpr std::string_view kSecurityPrefixes[] = {
    "ssl.key",     "ssl.truststore.", "ssl.certificate.",     "sasl.enabled.mechanisms",
    "super.users", "initial.users",   "authorizer.class.name"};

/// Releases up to 0.3.0 let a variable choose the directories, so the data may be there.
bool has_data_in(const BrokerFolder& folder, const std::string& directories) {
    if (!folder.settings().ok()) return false;
    const std::string own_cluster = meta_property(folder.data_path(), "cluster.id");
    return std::ranges::any_of(base::split_list(directories), [&](const std::string& directory) {
        return meta_property(directory, "node.id") == std::to_string(folder.id()) &&
               (own_cluster.empty() || own_cluster == meta_property(directory, "cluster.id"));
    });
}

/// False for a new cluster, which takes any id.
bool has_other_cluster_id(const BrokerFolder& folder, const std::string& cluster_id) {
    const auto folders = find_brokers(folder.cluster_path());
    return folders.ok() && std::ranges::any_of(*folders, [&](const BrokerFolder& one) {
               const std::string stored = meta_property(one.data_path(), "cluster.id");
               return !stored.empty() && stored != cluster_id;
           });
}

bool is_decided_by_cluster(const BrokerFolder& folder, std::string_view key,
                           const std::string& value) {
    if (std::ranges::count(kTopologyOptions, key) != 0) return true;
    if (std::ranges::count(kDirectoryOptions, key) != 0) return !has_data_in(folder, value);
    if (key == "cluster.id") return has_other_cluster_id(folder, value);
    const bool secured = Security(folder.cluster_path()).is_enabled();
    if (key.starts_with(config::kListenerPrefix)) {
        const std::vector<std::string> listeners{secured ? "SASL_SSL" : "PLAINTEXT", "CONTROLLER",
                                                 "HTTP", "SCHEMA_REGISTRY"};
        return !config::parse_listener_key(key, listeners).ok();
    }
    return secured && std::ranges::any_of(kSecurityPrefixes, [&](std::string_view prefix) {
               return key.starts_with(prefix);
           });
}

}  // namespace

std::vector<std::string> ignored_variables(const BrokerFolder& folder,
                                           const config::Environment& environment) {
    const auto in_files = config::values_in_files(environment);
    std::vector<std::string> out;
    for (const config::EnvironmentSetting& setting : config::settings_in(environment)) {
        std::string_view key = setting.key;
        if (in_files.contains(setting.variable)) key = key.substr(0, key.rfind(".file"));
        if (is_decided_by_cluster(folder, key, setting.value)) out.push_back(setting.variable);
    }
    return out;
}

void note_ignored_variables(const BrokerFolder& folder) {
    if (const auto names = ignored_variables(folder, environment_variables()); !names.empty())
        print_note("ignoring " + absl::StrJoin(names, ", ") +
                   ": a local cluster has its own settings. To override one: --set KEY=VALUE");
}

}  // namespace cli::local
