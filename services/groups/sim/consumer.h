#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "services/groups/partition_set.h"

namespace groups::sim {

struct Subscription {
    std::vector<std::string> topics;  // ascending
    /// Stands for the pattern that matches all names with this prefix. Empty: no pattern.
    std::string prefix = {};
};

/// The process of a consumer, whichever protocol it uses.
class Consumer {
  public:
    virtual ~Consumer() = default;

    virtual void start() = 0;
    /// Stops without leaving the group.
    virtual void crash() = 0;
    virtual void leave() = 0;
    virtual void subscribe(const Subscription&) = 0;
    /// Sends no heartbeats for that long.
    virtual void pause(int64_t ms) = 0;
    /// Keeps heartbeating, but takes no part in a rebalance until it is fenced.
    virtual void hang() = 0;
    /// Sends its whole state again, as it does after a timeout.
    virtual void refresh() = 0;

    virtual bool up() const = 0;
    /// Has joined, and has nothing to revoke or report.
    virtual bool settled() const = 0;
    virtual const std::string& member_id() const = 0;
    /// Its member epoch or generation.
    virtual int32_t epoch() const = 0;
    /// The partitions that it reads.
    virtual PartitionSet owned() const = 0;
    virtual bool subscribes_to(const std::string& topic) const = 0;
};

}  // namespace groups::sim
