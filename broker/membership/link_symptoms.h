#pragma once
#include <map>

#include "common/kafka/messages/broker_heartbeat.h"
#include "replication/peer_activity.h"

namespace broker {

/// Sums up the replication of all shards for the controller's judge. Pure.
class LinkSymptoms {
  public:
    /// A leader that delivers this much to a follower has a link that works, however far behind the
    /// follower is.
    static constexpr int64_t kBusyBytesPerMs = 1000;

    /// Adds what a shard had seen by the previous call of describe().
    void add(const replication::PeerActivity&, base::InstantMs now);
    /// Fills in the trailing followers and the busy leaders. Called for each heartbeat.
    void describe(kafka::BrokerSymptoms&, base::InstantMs now);

  private:
    std::map<base::BrokerId, replication::Trailing> trailing_;
    std::map<base::BrokerId, base::InstantMs> busy_until_;
    base::InstantMs collected_at_ = 0;
};

}  // namespace broker
