#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/access.h"
#include "lab/cluster/watch.h"
#include "lab/faults/manual_step.h"
#include "lab/faults/platform.h"
#include "lab/faults/target.h"

namespace cli::trial {

/// A cluster that the lab did not start. Faults are injected by commands of the scenario or of the
/// platform. If an action has no command, the lab prompts the operator, and continues once it
/// observes the effect or the operator confirms it.
class ForeignCluster : public Target {
  public:
    struct Way {
        Common clients;
        // that runs the cluster, if known
        std::optional<Platform> platform;
        std::map<std::string, std::string, std::less<>> commands;  // by name_of(Deed)
        // receives the output of commands
        std::string log_path;
        Talk talk;
    };
    /// kUnavailable: the cluster is unreachable. kFailedPrecondition: it is already degraded, so
    /// another fault might take its users' partitions offline. kCancelled: interrupted.
    static base::Result<std::unique_ptr<ForeignCluster>> find(Way way);

    std::string text() const override;
    const Common& clients() const override { return way_.clients; }
    base::Status can(Deed) const override;
    base::Status carry_out(const Act&) override;
    void hurry() override { in_a_hurry_ = true; }
    bool is_sure(Deed) const override;
    bool is_manual(Deed deed) const override { return command_for(deed).value_or("").empty(); }
    bool is_foreign() const override { return true; }
    base::Result<bool> is_settled(bool in_sync) override;
    std::string unsettled() const override { return unsettled_; }

  private:
    ForeignCluster(Way way, Access access, std::vector<Watch::Broker> brokers)
        : way_(std::move(way)), access_(std::move(access)), brokers_(std::move(brokers)) {}

    base::Status reach_all() const;
    base::Status find_names();
    base::Result<size_t> voters_if_whole() const;
    base::Result<std::string> command_for(Deed) const;
    std::vector<Watch::Broker> meant_by(const Act&) const;
    base::Status ask_people(const Act&);
    base::Status command(const std::string& text, const Act&, const Watch::Broker&);
    base::Status shell(const std::string& line, const std::string& output = "");
    std::chrono::seconds patience(bool stops) const;
    base::Status wait_until(bool serves, const Watch::Broker&, std::chrono::seconds patience);
    bool is_so(bool serves, const Watch::Broker&) const;
    base::Status reach(const Watch::Broker&) const;

    Way way_;
    const Access access_;
    const std::vector<Watch::Broker> brokers_;
    Platform::Names names_;
    bool in_a_hurry_ = false;
    std::string given_up_;  // a step that the operator gave up; it is not prompted for again
    size_t voters_ = 0;     // controllers in the healthy cluster; 0: unknown
    // a check reads all topics, which may be many
    std::chrono::steady_clock::time_point next_look_;
    std::string unsettled_;                            // as of the last check
};

}  // namespace cli::trial
