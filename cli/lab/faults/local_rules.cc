// The part of LocalCluster that arms and disarms aimed faults.
#include <chrono>

#include "cli/lab/faults/local_cluster.h"
#include "cli/local/faults.h"
#include "cli/terminal/output.h"

namespace lab {

base::Status LocalCluster::aim(const ActionRequest& request) {
    ASSIGN_OR_RETURN(const uint32_t id, cli::local::Faults(path_).arm(request.option));
    rules_.emplace(request.option, id);
    return wait_until_rules_apply();
}

base::Status LocalCluster::disarm(const ActionRequest& request) {
    const auto found = rules_.find(request.option);
    if (found == rules_.end()) return base::ok();
    RETURN_IF_ERROR(cli::local::Faults(path_).disarm(found->second));
    RETURN_IF_ERROR(wait_until_rules_apply());
    if (request.on_detail)
        request.on_detail("it hit " +
                          cli::counted(static_cast<int64_t>(hits_of(request.option)), "request"));
    rules_.erase(found);
    return base::ok();
}

base::Status LocalCluster::wait_until_rules_apply() const {
    std::vector<cli::local::BrokerFolder> folders;
    for (const int32_t id : all()) folders.push_back(member(id).folder);
    const base::Status applied = cli::local::Faults(path_).wait_until_applied(
        folders, std::chrono::steady_clock::now() + check_timeout);
    return applied.ok() ? applied : base::precondition(base::message(applied));
}

uint64_t LocalCluster::hits_of(const std::string& rule) const {
    const auto found = rules_.find(rule);
    return found == rules_.end() ? 0 : cli::local::Faults(path_).rule_files().hits(found->second);
}

bool LocalCluster::was_killed_by_rule(int32_t broker) const {
    constexpr size_t lines = 20;
    const std::string tail = member(broker).folder.log_tail(launched_.at(broker).log_from, lines);
    return tail.find(broker::RuleFiles::kKillMessage) != std::string::npos;
}

}  // namespace lab
