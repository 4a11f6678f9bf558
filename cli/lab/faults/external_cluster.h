#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/access.h"
#include "cli/lab/cluster/watch.h"
#include "cli/lab/faults/aimed_rules.h"
#include "cli/lab/faults/manual_step.h"
#include "cli/lab/faults/platform.h"
#include "cli/lab/faults/target.h"

namespace lab {

/// A cluster that the lab did not start. Faults are injected by commands of the scenario or of the
/// platform. If an action has no command, the lab prompts the operator, and continues once it
/// observes the effect or the operator confirms it.
class ExternalCluster : public Target {
  public:
    struct Options {
        cli::Common clients;
        // The platform that runs the cluster, if known.
        std::optional<Platform> platform;
        std::map<std::string, std::string, std::less<>> commands;  // by action name
        // The file that receives the output of commands.
        std::string log_path;
        Console console;
    };
    /// kUnavailable: the cluster is unreachable. kFailedPrecondition: it is already degraded, so
    /// another fault might take its users' partitions offline. kCancelled: interrupted.
    static base::Result<std::unique_ptr<ExternalCluster>> find(Options options);

    std::string text() const override;
    const cli::Common& clients() const override { return options_.clients; }
    base::Status check_supported(FaultAction) const override;
    base::Status execute(const ActionRequest&) override;
    void on_interrupt() override { is_interrupted_ = true; }
    std::vector<int32_t> ended() const override;
    std::optional<bool> has_hit_fault(FaultAction, int32_t broker) const override;
    uint64_t hits_of(const std::string& rule) const override { return rules_.hits_of(rule); }
    bool is_certain(FaultAction) const override;
    bool is_manual(FaultAction action) const override {
        return !is_rule(action) && command_for(action).value_or("").empty();
    }
    bool is_external() const override { return true; }
    base::Result<bool> is_settled(bool in_sync) override;
    std::string unsettled() const override { return unsettled_; }

  private:
    ExternalCluster(Options options, cli::Access access, std::vector<Watch::Broker> brokers)
        : options_(std::move(options)), access_(std::move(access)), brokers_(std::move(brokers)) {}

    static bool is_rule(FaultAction action) {
        return action == FaultAction::aim || action == FaultAction::disarm;
    }
    /// The cluster's directory if `moldau local` runs it; otherwise empty.
    std::string local_path() const {
        return options_.platform ? options_.platform->local_path() : "";
    }

    base::Status reach_all() const;
    base::Status find_names();
    base::Result<size_t> count_voters_if_healthy() const;
    base::Result<std::string> command_for(FaultAction) const;
    std::vector<Watch::Broker> brokers_of(const ActionRequest&) const;
    base::Status prompt_operator(const ActionRequest&);
    base::Status command(const std::string& text, const ActionRequest&, const Watch::Broker&);
    base::Status shell(const std::string& line, const std::string& output = "");
    std::chrono::seconds wait_timeout(bool stops) const;
    base::Status wait_until(bool serves, const Watch::Broker&, std::chrono::seconds timeout);
    bool matches(bool serves, const Watch::Broker&) const;
    base::Status reach(const Watch::Broker&) const;

    Options options_;
    const cli::Access access_;
    const std::vector<Watch::Broker> brokers_;
    Platform::Names names_;
    AimedRules rules_{local_path()};
    bool is_interrupted_ = false;
    std::string given_up_;  // a step that the operator gave up; it is not prompted for again
    size_t voters_ = 0;     // controllers in the healthy cluster; 0: unknown
    // Checks are rate-limited, as each reads all topics.
    std::chrono::steady_clock::time_point next_poll_;
    std::string unsettled_;  // as of the last check
};

}  // namespace lab
