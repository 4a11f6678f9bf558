#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "services/groups/groups.h"

namespace groups::sim {

/// The members of a consumer group or a share group; null for any other.
const consumer::Group::Members* assigned_members(const Groups&, const std::string& group_id);

/// Checks that a consumer group or a share group removes a member only for a reason: the member
/// left, its instance came back, its session expired, or it held up a rebalance for its rebalance
/// timeout.
class Removals {
  public:
    /// The request of the event under way, if it may remove a member.
    struct Cause {
        std::optional<std::string> leaves = {};
        std::optional<std::string> displaces_instance = {};
        bool classic = false;
    };

    void caused_by(Cause cause) { cause_ = std::move(cause); }
    /// The event under way may undo joins.
    void write_failed() { undoing_ = true; }
    /// A request of the member that was served at that time has succeeded.
    void heard_from(const std::string& member, base::InstantMs);
    /// A classic member must send SyncGroup within its rebalance timeout of JoinGroup.
    void joining(const std::string& member, RequestId, base::InstantMs);
    void synced(const std::string& member, RequestId);
    /// Takes note of the members of a classic group that is about to be upgraded.
    void upgrading(const classic::Group&);
    /// A new coordinator restarts all timers.
    void restart();

    /// Call after each event. Returns the members that the group has lost in it, or the
    /// first that it lost without a reason.
    base::Result<std::vector<std::string>> observe(const Groups&, const std::string& group_id,
                                                   int32_t session_timeout_ms, base::InstantMs now);

  private:
    struct Seen {
        std::optional<std::string> instance_id;
        bool classic = false;
        bool away = false;
        int32_t session_timeout_ms = 0;
        int32_t rebalance_timeout_ms = 0;
    };
    /// Lower bounds on when the member's timers started.
    struct Timers {
        base::InstantMs session = 0;
        std::optional<base::InstantMs> rebalance;
        RequestId last_join = 0;
    };

    bool has_reason(const std::string& member, const Seen&, base::InstantMs now);
    void see(const consumer::Group::Members&, int32_t assignment_epoch, int32_t session_timeout_ms,
             base::InstantMs now);

    std::map<std::string, Seen> members_;
    std::map<std::string, Timers> timers_;
    Cause cause_;
    bool undoing_ = false;
};

}  // namespace groups::sim
