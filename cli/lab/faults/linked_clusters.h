#pragma once
#include <memory>
#include <string>
#include <vector>

#include "cli/lab/cluster/successor.h"
#include "cli/lab/faults/target.h"

namespace lab {

/// A cluster and a standby that copies it through a link. Faults hit the one that clients use.
class LinkedClusters : public Target {
  public:
    LinkedClusters(std::unique_ptr<Target> primary, std::unique_ptr<Target> standby)
        : active_(std::move(primary)), standby_(std::move(standby)) {}

    /// Creates the link, and waits until it has caught up.
    base::Status link();

    /// Makes the standby writable, and kills the remaining brokers of the primary. Only once.
    base::Result<Successor> fail_over(const std::string& topic);

    std::string text() const override { return active_->text() + ", and a standby like it"; }
    const cli::Common& clients() const override { return active_->clients(); }
    base::Status check_supported(FaultAction action) const override {
        return active_->check_supported(action);
    }
    base::Status execute(const ActionRequest& request) override {
        return active_->execute(request);
    }
    std::vector<int32_t> ended() const override { return active_->ended(); }
    base::Status check_for_crashes() override;
    std::optional<bool> has_hit_fault(FaultAction action, int32_t broker) const override {
        return active_->has_hit_fault(action, broker);
    }
    bool is_led() const override { return active_->is_led(); }
    base::Result<bool> is_settled(bool in_sync) override { return active_->is_settled(in_sync); }
    base::Result<std::vector<Data>> end() override { return active_->end(); }

  private:
    std::unique_ptr<Target> active_;
    std::unique_ptr<Target> standby_;  // null after the failover
};

}  // namespace lab
