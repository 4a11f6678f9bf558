#pragma once
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "controller/balancer/loads.h"
#include "controller/balancer/plan.h"
#include "controller/balancer/stopwatches.h"
#include "controller/decisions/decision.h"

namespace balancer {

class Model;
class Schedule;
struct Settings;

/// Decides which replicas and leaderships move next. It remembers only for how long conditions have
/// held, so a new controller goes on with a new planner, whose timeouts begin again.
class Planner {
  public:
    /// `static_configs` and `self` are those of the active controller.
    Planner(config::Configs static_configs, base::BrokerId self)
        : static_configs_(std::move(static_configs)), self_(self) {}

    Plan plan(metadata::ImagePtr, const Loads& reports, base::InstantMs now);

  private:
    /// Id, epoch, whether it is up and not lagging, cordoned, and drained.
    using BrokerState = std::tuple<base::BrokerId, int64_t, bool, bool, bool>;

    /// A stale report would count a partition's traffic at its former leader, too.
    Loads without_stale(Loads, base::InstantMs now);
    void observe_brokers(const metadata::Image&, Model&, const Settings&, base::InstantMs now);
    void observe_leaders(const metadata::ImagePtr&, const Settings&, base::InstantMs now);
    void repair(Schedule&, base::InstantMs now);
    /// Returns why no move that only evens out the load may start yet; empty if it may.
    std::string even_out_load(Schedule&, const std::string& disturbance, base::InstantMs now);

    const config::Configs static_configs_;
    const base::BrokerId self_;
    /// An unregistered broker's time begins again.
    Stopwatches<std::pair<base::BrokerId, bool>> down_;
    Stopwatches<base::BrokerId> out_of_sync_;
    Stopwatches<std::pair<base::TopicPartition, base::BrokerId>> offline_;
    Stopwatches<Loads::mapped_type> reports_;
    /// When a move to the broker was last cancelled because its log had failed.
    std::map<base::BrokerId, base::InstantMs> failed_at_;
    metadata::ImagePtr previous_image_;
    base::InstantMs planned_at_ = 0;
    /// For recent changes of leader, the time of the last plan before each.
    std::map<base::TopicPartition, base::InstantMs> leader_changed_at_;
    std::vector<BrokerState> brokers_;
    base::InstantMs brokers_changed_at_ = 0;
    std::optional<base::InstantMs> uneven_since_;
    base::InstantMs moved_at_ = 0;  // or a broker has changed
};

}  // namespace balancer
