#include "cli/local/discovery.h"

#include <algorithm>

#include "cli/local/cluster.h"
#include "cli/terminal/prompt.h"

namespace cli::local {

base::Result<ClusterTarget> find_target(const ConnectionFlags& flags) {
    ASSIGN_OR_RETURN(ClusterTarget target, choose_target(flags));
    if (flags.bootstrap || flags.own_node || !target.bootstrap.empty()) return target;
    const auto folders = find_brokers(kDefaultDirectory);
    if (!folders.ok()) return target;
    const auto running = client_options(members(*folders), {});
    if (!running.ok()) return target;
    target.is_local = true;
    target.bootstrap = running->bootstrap;
    // The cluster's password must not reach a registry elsewhere.
    if (!flags.command_config && target.command_config.empty() && !flags.names_registry)
        target.command_config = running->command_config;
    return target;
}

void note_stopped_cluster() {
    const auto folders = find_brokers(kDefaultDirectory);
    const auto has_default_port = [](const Member& member) { return member.settings.port == 9092; };
    if (folders.ok() && std::ranges::none_of(members(*folders), has_default_port))
        print_note(
            "the cluster in ./.moldau is stopped, so this command uses localhost:9092. To start "
            "it: moldau local start");
}

}  // namespace cli::local
