#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/base/time.h"

namespace broker {

/// A broker that was fenced without a controlled shutdown.
struct LostLeader {
    base::BrokerId id{-1};
    /// Clients that were directed to it before this time have noticed the loss themselves.
    base::InstantMs named_since = 0;
    int64_t replaced_at = 0;  // index of the metadata entry that elected its successors
    /// The topics in which it led a partition; null if its clients' connections broke anyway.
    std::shared_ptr<const std::set<base::TopicId>> topics = nullptr;
};

/// Tracks whether the client of one connection must refresh its metadata. A connection whose view
/// is stale rejects produces and closes. Pure; used on the connection's shard.
class LeaderView {
  public:
    /// A Metadata response named this leader.
    void on_leader_named(base::BrokerId leader, base::InstantMs now) { named_[leader] = now; }
    /// A Metadata response about topics was based on the metadata up to `index`.
    void on_refreshed(int64_t index);
    /// The view becomes stale if the leader was named on this connection, or once the client uses
    /// one of its topics.
    void on_leader_lost(const LostLeader&, base::InstantMs now);
    /// A Produce or Fetch names this topic.
    void on_topic_used(const base::TopicId&, base::InstantMs now);
    bool watches_topics() const { return !watched_.empty(); }

    /// Keeps the view from becoming stale: closing would disturb a group, or lose acks=0 records.
    void pin() { pinned_ = true; }
    void mark_stale() { stale_ = stale_ || !pinned_; }
    bool stale() const { return stale_; }

    /// A producer that may lack retries has written to this partition.
    void on_written(const base::TopicPartition&);
    /// Forgets the written partitions that have moved. Returns true if these were the last ones:
    /// the client's next produce would then be rejected, so closing costs it nothing.
    bool on_leaders_moved(
        const base::Function<bool(const base::TopicPartition&) const>& is_led_here);

    /// Further written partitions are not tracked.
    static constexpr size_t kMaxWritten = 1000;
    /// librdkafka's socket.timeout.ms, after which it abandons a frozen broker by itself.
    static constexpr base::InstantMs kWatchMs = 60'000;

  private:
    struct Watched {
        LostLeader leader;
        base::InstantMs until = 0;
    };

    void expire(base::InstantMs now);

    std::map<base::BrokerId, base::InstantMs> named_;  // when last named
    std::vector<Watched> watched_;
    int64_t refreshed_at_ = -1;
    std::set<base::TopicPartition> written_;
    bool pinned_ = false;
    bool stale_ = false;
};

}  // namespace broker
