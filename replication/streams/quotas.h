#pragma once
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"
#include "common/base/throttle.h"
#include "common/base/time.h"

namespace replication::streams {

/// Which replicas this broker sends only so many bytes a second while they catch up: Kafka's
/// throttled replicas (KIP-73), which kafka-reassign-partitions --throttle names.
///
///  - leader.replication.throttled.replicas names a partition and its leader: whatever that leader
///    sends of it, to whomever, keeps together to leader.replication.throttled.rate.
///  - follower.replication.throttled.replicas names a partition and a follower: whatever that one
///    gets of it keeps to follower.replication.throttled.rate. Kafka's followers see to that
///    themselves, as they ask for records; here leaders push, and each keeps to its share.
///  - Who is in sync is never held back (ReplicaManager.shouldLeaderThrottle). What it is sent does
///    not count here; in Kafka it does, so that a rate below what clients write stops every move.
///
/// The balancer's moves have rates of their own, which leave those of an operator as they are.
struct Throttles {
    struct Of {
        bool leader = false;                         // to everybody
        std::vector<base::BrokerId> followers;       // to these
        std::vector<base::BrokerId> moving_to = {};  // the balancer's new replicas

        bool operator==(const Of&) const = default;
    };
    /// Of this broker as a leader; INT64_MAX: no bound, as with followers that are not here.
    int64_t rate = INT64_MAX;
    std::map<base::BrokerId, int64_t> follower_rates;  // this leader's share
    std::map<base::BrokerId, int64_t> move_rates;      // by target
    std::map<base::TopicPartition, Of> partitions;

    bool operator==(const Throttles&) const = default;
};

/// Keeps to them, for all shards of a broker together. From any thread.
class Quotas {
  public:
    void set(const Throttles&, base::InstantMs now);

    /// Whether there is a rate for it, as long as it is not in sync.
    bool hold(const base::TopicPartition&, base::BrokerId to);
    /// The lowest of its rates, in bytes a second; INT64_MAX if it has none.
    int64_t rate(const base::TopicPartition&, base::BrokerId to);
    /// What it was sent.
    void spend(const base::TopicPartition&, base::BrokerId to, int64_t bytes, base::InstantMs now);
    /// How long until it may be sent more, in ms; 0: now.
    int64_t wait_ms(const base::TopicPartition&, base::BrokerId to, base::InstantMs now);

  private:
    /// Calls `use` with each throttle that holds for it. With the lock.
    template <class Use>
    void each(const base::TopicPartition&, base::BrokerId to, Use use);

    std::atomic<bool> any_ = false;
    std::mutex mutex_;
    absl::flat_hash_map<base::TopicPartition, Throttles::Of> partitions_;
    base::Throttle leader_;
    std::map<base::BrokerId, base::Throttle> followers_;
    std::map<base::BrokerId, base::Throttle> moves_;
};

}  // namespace replication::streams
