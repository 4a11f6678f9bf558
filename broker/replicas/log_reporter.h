#pragma once
#include <map>
#include <memory>

#include "broker/membership/controller_link.h"
#include "common/base/ids.h"
#include "replication/replica/replica.h"

namespace broker {

/// Sends the log reports of one shard's replicas to the controller, one request at a time, and
/// retries until the controller has decided on them.
class LogReporter {
  public:
    LogReporter(io::Shard&, ControllerLink&, base::BrokerId self);

    /// Replaces any unsent report for the same partition. Must be called on the shard.
    void report(const base::TopicPartition&, const replica::Report&);

  private:
    using Reports = std::map<base::TopicPartition, replica::Report>;

    void send();
    void retry(Reports failed);

    io::Shard& shard_;
    ControllerLink& controller_;
    const base::BrokerId self_;
    Reports queued_;
    int64_t broker_epoch_ = -1;  // of the newest report
    bool sending_ = false;
    std::unique_ptr<io::Timer> retry_timer_;
};

}  // namespace broker
