#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "controller/balancer/model.h"
#include "controller/balancer/plan.h"
#include "controller/balancer/settings.h"

namespace balancer {

struct Step {
    PartitionIndex partition = 0;
    BrokerIndex from = 0, to = 0;
    metadata::MoveReason reason = metadata::MoveReason::none;
};

/// Collects the moves that the goals choose, applies them to the model, and decides which of them
/// start now. The others are only a forecast.
///
/// A move that evens out the load is an improvement only after those chosen before it. So the first
/// that has to wait holds back all later ones. Repairs don't depend on each other.
class Schedule {
  public:
    /// Bounds the work of one run.
    static constexpr size_t max_planned = 1000;

    /// `max_moves`: copies at a time to, and from, each broker.
    Schedule(Model&, const Settings&, int32_t max_moves);

    Model& model() { return model_; }
    const Settings& settings() const { return settings_; }

    /// The steps start together or not at all.
    void add(std::span<const Step>);
    void add(const Step& step) { add(std::span(&step, 1)); }
    /// Adds a repair of a partition whose move in progress can't complete without it.
    void amend(const Step&);
    /// Counts a repair for which there is no room in the plan.
    void defer(const Partition&);
    /// From now on only repairs start.
    void hold() { held_ = true; }
    /// Whether a move of the balancer is copying. Those without a leader or a target are not.
    bool is_copying() const { return copying_; }
    bool is_full() const { return size() >= max_planned; }
    size_t size() const { return starting.size() + later.size(); }

    void stall(const Partition&, BrokerIndex, std::string_view constraint, std::string message);

    /// Whether `to` has room for a replica that moves only to even out the load.
    bool has_spare_room(const Partition&, BrokerIndex from, BrokerIndex to) const;
    /// Whether the disk of `to` stays within `max_usage`. True if its size is unknown.
    bool fits(const Partition&, BrokerIndex to, double max_usage) const;
    /// Whether the replica may move only to even out the load.
    bool may_move(const Partition&, BrokerIndex from, BrokerIndex to) const;

    std::vector<Move> starting;
    std::vector<Move> later;
    int32_t deferred_count = 0;
    int64_t deferred_bytes = 0;
    std::vector<kafka::BalanceStatus::Stall> stalls;
    int32_t stall_count = 0;
    /// About an imbalance that no move can remove.
    std::string note;

  private:
    bool has_capacity(const Step&) const;
    void apply(const Step&, bool starts);

    Model& model_;
    const Settings& settings_;
    const int32_t max_moves_;
    std::vector<int32_t> sending_, receiving_;  // copies, by broker
    int64_t elections_left_;
    bool copying_ = false;
    bool held_ = false;
};

}  // namespace balancer
