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

/// A cluster that somebody else started. Commands of the scenario or of the platform do what is to
/// be done to it; where there is none, people are asked to, and the lab goes on when it sees that
/// they did, or hears it from them.
class ForeignCluster : public Target {
  public:
    struct Way {
        Common clients;
        std::optional<Platform> platform;                          // that runs it, if that is known
        std::map<std::string, std::string, std::less<>> commands;  // by name_of(Deed)
        std::string log_path;                                      // where commands print to
        Talk talk;
    };
    /// kUnavailable: nobody answers there. kFailedPrecondition: something is amiss there already,
    /// and one fault more might take partitions of others out of service. kCancelled: interrupted.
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
    std::string given_up_;  // what people did not do: they are not asked for it once more
    size_t voters_ = 0;     // controllers, while all is well; 0: brokers don't tell
    std::chrono::steady_clock::time_point next_look_;  // at all topics, which may be many
    std::string unsettled_;                            // as of the last look
};

}  // namespace cli::trial
