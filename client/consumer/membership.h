#pragma once
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/cluster/watchdog.h"
#include "client/consumer/reply_stream.h"
#include "client/wire/messages.h"
#include "moldau/error.h"

namespace client {

/// The group membership of a subscribed consumer. Not thread-safe.
class Membership {
  public:
    Membership(std::shared_ptr<Links>, ReplyStreams&, const Watchdog&, std::string group);
    /// Leaves the group, which blocks briefly.
    ~Membership() { leave(); }
    Membership(const Membership&) = delete;

    /// Leaves the group and joins as a new member with these topics. An empty list only leaves.
    void subscribe(std::vector<std::string> topics);
    /// Rejoins as a new member with the same topics, which fences the old member's requests.
    void rejoin() { subscribe(std::exchange(topics_, {})); }
    bool subscribed() const { return !topics_.empty(); }
    bool includes(std::string_view topic) const {
        return std::ranges::find(topics_, topic) != topics_.end();
    }
    /// Whether partitions() is its assignment, which may be empty. An incremental one counts from
    /// its first partition on, as a new member waits for others to give some up.
    bool assigned() const { return assigned_ && first_generation_.has_value(); }
    /// Whether partitions that arrive now still belong to the first assignment.
    bool in_first_generation() const { return first_generation_ == member_.generation; }

    enum class Event : uint8_t { none, assigned, resumed, lost };
    /// Joins and rejoins as needed, and returns one event per call. After `assigned`, partitions()
    /// belong to this member; after `lost`, none do. `resumed` is like `assigned`, but follows a
    /// change of broker or an incremental rebalance: no other member has owned the partitions that
    /// it keeps. Throws if the group rejects the member.
    Event poll(base::InstantMs now);
    const std::vector<GroupOffset>& partitions() const { return partitions_; }
    /// Empty before the first join.
    const Member& member() const { return member_; }
    /// When the next join is due.
    base::InstantMs join_at() const { return join_at_; }

  private:
    Event receive(base::InstantMs now);
    Event handle_reply(const JoinReply&, base::InstantMs now);
    Event handle_failure(const base::Status& status, base::InstantMs now);
    bool must_move(base::InstantMs now);
    Event reconnect(base::InstantMs at, base::InstantMs now);
    void drop_assignment();
    void leave();
    void pause(base::InstantMs until);

    const std::shared_ptr<Links> links_;
    ReplyStreams& streams_;
    const Watchdog& watchdog_;
    const std::string group_;
    std::vector<std::string> topics_;
    std::string address_;                  // of the broker that carries the JoinGroup call
    std::shared_ptr<ReplyStream> stream_;  // null: about to join
    Member member_;
    std::vector<GroupOffset> partitions_;
    bool assigned_ = false;
    std::optional<int32_t> first_generation_;        // since it last lost all partitions
    std::optional<base::InstantMs> isolated_since_;  // of the broker at address_
    std::optional<base::InstantMs> resume_by_;       // while it reconnects with its assignment
    std::optional<moldau::Error> error_;             // for the next poll() to throw
    base::InstantMs join_at_ = 0;
    base::InstantMs connecting_since_ = 0;  // 0: no attempt yet
    int failures_ = 0;
};

}  // namespace client
