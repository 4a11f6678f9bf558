#include "cli/lab/faults/aimed_rules.h"

#include <chrono>

#include "cli/local/faults.h"
#include "cli/terminal/output.h"

namespace lab {

base::Status AimedRules::execute(const ActionRequest& request) {
    if (request.action == FaultAction::disarm) return disarm(request);
    ASSIGN_OR_RETURN(const uint32_t id, cli::local::Faults(cluster_path_).arm(request.option));
    ids_.emplace(request.option, id);
    return wait_until_applied();
}

base::Status AimedRules::disarm(const ActionRequest& request) {
    const auto found = ids_.find(request.option);
    if (found == ids_.end()) return base::ok();
    RETURN_IF_ERROR(cli::local::Faults(cluster_path_).disarm(found->second));
    RETURN_IF_ERROR(wait_until_applied());
    if (request.on_detail)
        request.on_detail("it hit " +
                          cli::counted(static_cast<int64_t>(hits_of(request.option)), "request"));
    ids_.erase(found);
    return base::ok();
}

base::Status AimedRules::wait_until_applied() const {
    constexpr std::chrono::seconds timeout{15};
    ASSIGN_OR_RETURN(const auto folders, cli::local::find_brokers(cluster_path_));
    const base::Status applied =
        cli::local::Faults(cluster_path_)
            .wait_until_applied(folders, std::chrono::steady_clock::now() + timeout);
    return applied.ok() ? applied : base::precondition(base::message(applied));
}

uint64_t AimedRules::hits_of(const std::string& rule) const {
    const auto found = ids_.find(rule);
    if (found == ids_.end()) return 0;
    return cli::local::Faults(cluster_path_).rule_files().hits(found->second);
}

}  // namespace lab
