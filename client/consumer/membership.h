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

/// The place in a group of a consumer that has subscribed. For one thread.
class Membership {
  public:
    Membership(std::shared_ptr<Links>, ReplyStreams&, const Watchdog&, std::string group);
    /// Leaves the group, for which it waits a moment.
    ~Membership() { leave(); }
    Membership(const Membership&) = delete;

    /// Leaves the group, and joins with these topics as a new member. None: it stays away.
    void subscribe(std::vector<std::string> topics);
    /// The same with the topics that it has: what the old member has asked for comes to nothing.
    void begin_anew() { subscribe(std::exchange(topics_, {})); }
    bool subscribed() const { return !topics_.empty(); }
    bool includes(std::string_view topic) const {
        return std::ranges::find(topics_, topic) != topics_.end();
    }
    /// Whether partitions() is its assignment, which may be empty.
    bool assigned() const { return assigned_; }

    enum class News : uint8_t { none, assigned, resumed, lost };
    /// Joins, and joins again when it has to. Tells one change after the other: `assigned`, after
    /// which partitions() are this member's, and `lost`, after which none are. `resumed` is like
    /// `assigned`, after a change of broker: no other member has had the partitions that it keeps.
    /// Throws if the group refuses it.
    News follow(base::InstantMs now);
    const std::vector<GroupOffset>& partitions() const { return partitions_; }
    /// Empty before it has joined.
    const Member& member() const { return member_; }
    /// When it joins again.
    base::InstantMs join_at() const { return join_at_; }

  private:
    News receive(base::InstantMs now);
    News take(const JoinReply&, base::InstantMs now);
    News failed(const base::Status& how, base::InstantMs now);
    bool must_move(base::InstantMs now);
    News reconnect(base::InstantMs at, base::InstantMs now);
    void drop_assignment();
    void leave();
    void pause(base::InstantMs until);

    const std::shared_ptr<Links> links_;
    ReplyStreams& streams_;
    const Watchdog& watchdog_;
    const std::string group_;
    std::vector<std::string> topics_;
    std::string address_;                  // of the broker that it is a member through
    std::shared_ptr<ReplyStream> stream_;  // null: is about to join
    Member member_;
    std::vector<GroupOffset> partitions_;
    bool assigned_ = false;
    std::optional<base::InstantMs> isolated_since_;  // of the broker at address_
    std::optional<base::InstantMs> resume_by_;       // while it reconnects with its assignment
    std::optional<moldau::Error> refusal_;           // to be told
    base::InstantMs join_at_ = 0;
    base::InstantMs since_ = 0;  // it has tried to reach a broker; 0: not yet
    int failures_ = 0;
};

}  // namespace client
