#pragma once
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <vector>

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
/// is stale rejects produces and closes. It also decides how long the client's batches are
/// forwarded instead. Pure; used on the connection's shard.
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

    /// The client has sent a batch of the kind that is forwarded after a planned move.
    void on_forwardable_batch() { has_forwardable_ = true; }
    /// Whether the client has sent such batches, and forwarding has not ended.
    bool forwards() const { return has_forwardable_ && !stale_ && redirected_at_ != kForever; }
    /// `moved_at`: the index of the metadata entry that moved the batch's partition away.
    bool may_forward(int64_t moved_at) const;
    void on_forwarded(int64_t moved_at, size_t bytes);
    /// A batch got NOT_LEADER_OR_FOLLOWER while the metadata was at `index`. Those behind it are
    /// rejected too, as they would overtake its retry.
    void on_redirected(int64_t index);
    void end_forwarding() { on_redirected(kForever); }

    /// Forwarding slows a fast producer down, so it is redirected after this many bytes.
    static constexpr size_t kMaxForwardedBytes = 64 << 20;
    /// librdkafka's socket.timeout.ms, after which it abandons a frozen broker by itself.
    static constexpr base::InstantMs kWatchMs = 60'000;

  private:
    struct Watched {
        LostLeader leader;
        base::InstantMs until = 0;
    };
    static constexpr int64_t kForever = std::numeric_limits<int64_t>::max();

    void expire(base::InstantMs now);

    std::map<base::BrokerId, base::InstantMs> named_;  // when last named
    std::vector<Watched> watched_;
    int64_t refreshed_at_ = -1;
    int64_t redirected_at_ = -1;
    int64_t last_move_at_ = -1;   // the newest move after which a batch was forwarded
    size_t forwarded_bytes_ = 0;  // since then
    bool has_forwardable_ = false;
    bool pinned_ = false;
    bool stale_ = false;
};

}  // namespace broker
