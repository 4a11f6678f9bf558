#pragma once
#include <cstdint>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace broker {

/// A broker that was fenced without having asked to stop.
struct LostLeader {
    base::BrokerId id{-1};
    /// Clients that were sent to it before this time have noticed the loss themselves.
    base::InstantMs named_since = 0;
    int64_t replaced_at = 0;  // index of the metadata entry that elected its successors
    /// The topics in which it led a partition; null if its clients' connections broke anyway.
    std::shared_ptr<const std::set<base::TopicId>> topics = nullptr;
};

/// Whether the client of one connection has to refresh its metadata. The connection of a stale
/// view rejects produces and closes. Pure; on the connection's shard.
class LeaderView {
  public:
    /// A Metadata response named this leader.
    void named(base::BrokerId leader, base::InstantMs now);
    /// A Metadata response about topics was based on the metadata up to `index`.
    void refreshed(int64_t index);
    /// The view is stale if the leader was named here, or once one of its topics is used here.
    void lost(const LostLeader&, base::InstantMs now);
    /// A Produce or Fetch names this topic.
    void used(const base::TopicId&, base::InstantMs now);
    bool watches_topics() const { return !watched_.empty(); }

    /// The view never becomes stale: closing would disturb a group, or lose acks=0 records.
    void pin() { pinned_ = true; }
    void mark_stale() { stale_ = stale_ || !pinned_; }
    bool stale() const { return stale_; }

    /// socket.timeout.ms of librdkafka, after which it has left a frozen broker by itself.
    static constexpr base::InstantMs kWatchMs = 60'000;

  private:
    struct Watched {
        LostLeader leader;
        base::InstantMs until = 0;
    };
    void expire(base::InstantMs now);

    std::vector<std::pair<base::BrokerId, base::InstantMs>> named_;  // few; when last
    std::vector<Watched> watched_;
    int64_t refreshed_at_ = -1;
    bool pinned_ = false;
    bool stale_ = false;
};

}  // namespace broker
