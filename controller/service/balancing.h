#pragma once
#include <memory>
#include <optional>

#include "common/io/shard.h"
#include "controller/balancer/loads.h"
#include "controller/balancer/plan.h"
#include "controller/balancer/planner.h"
#include "controller/service/service.h"

namespace controller {

/// Runs the balancer for one term of the active controller. Plans are made on the pool, one at a
/// time, so that they delay no election. Lives on the service's shard.
class Balancing : public std::enable_shared_from_this<Balancing> {
  public:
    /// `core` is active, and destroys this when it no longer is.
    Balancing(Service::Core& core, io::Shards& shards);

    /// Begins a plan if one is due.
    void tick();
    void report(const kafka::ReportLoadRequest&);
    const balancer::Loads& loads() const { return loads_; }
    /// That of the newest plan.
    kafka::BalanceStatus status(bool with_planned_moves) const;

  private:
    void finish(balancer::Plan, base::InstantMs began);
    void log_changes(const kafka::BalanceStatus&);
    void unregister(base::BrokerId);

    Service::Core& core_;
    io::Shards& shards_;
    const std::shared_ptr<balancer::Planner> planner_;  // used only on the pool
    balancer::Loads loads_;
    std::optional<balancer::Plan> plan_;
    bool planning_ = false;
    base::InstantMs planned_at_ = 0;
    base::InstantMs pause_ms_ = 0;  // the minimum between two plans
    bool has_moved_ = false;        // since the cluster was last balanced
};

}  // namespace controller
