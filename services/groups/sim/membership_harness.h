#pragma once
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/groups/sim/consumer.h"
#include "services/groups/sim/harness.h"
#include "services/groups/sim/removals.h"
#include "services/groups/sim/stored_group.h"

namespace groups::sim {

/// The faults and invariants of one group with server-side assignment. Topics change, the log is
/// compacted, and writes are overdue or exceed the size of a batch.
class MembershipHarness : public Harness {
  protected:
    static inline const std::string group_id = "g";
    static constexpr base::InstantMs faults_until = 60'000;
    static constexpr int64_t settled_ms = 70'000;  // after the faults

    MembershipHarness(uint64_t seed, bool trace);

    // membership_harness.cc
    /// Names of topics, ascending. They need not exist.
    std::vector<std::string> draw_topics();
    /// Creates, grows, deletes or recreates a topic, or moves it to other racks.
    void change_topic();
    /// Perhaps compacts the log, and perhaps changes the max size of a batch.
    void disturb_log();
    void end_faults();
    /// Nobody gets the response to a late request, so its member's view may be out of date. Once no
    /// such request is left, this member sends a full one.
    void refresh_if_misreported(Consumer&);
    void run_until(base::InstantMs);

    // membership_checks.cc
    /// Whether the same or a later request of its member has been served already.
    bool is_late(const Call&) const;
    void arrived(RequestId, const Call&) override;
    /// Call after each event. Checks that each member that it removed had to go.
    std::vector<std::string> removed_members(const Effects&);
    void write_failed() override { removals_.write_failed(); }
    void became_durable(const Entry&, bool ends_write) override;
    void persisted() override;
    void replayed() override;
    /// Returns the assignment of a successful response, if it has one.
    std::optional<PartitionSet> check_heartbeat(RequestId, const Call&,
                                                const kafka::ConsumerGroupHeartbeatResponse&);
    /// The group has exactly these members, all in its epoch, and nothing changes any more.
    void check_at_rest(const std::vector<const Consumer*>&);
    /// Each subscribed partition has an owner that subscribes to it, and nothing else is owned.
    void check_covered(const std::vector<const Consumer*>&, bool exclusively);

    config::MembershipSettings membership_;
    bool limits_batches_ = false;
    StoredGroup stored_{group_id};
    Removals removals_;
    /// For each request that a consumer group or a share group has served: the errors, or `none`,
    /// that its response must not have.
    std::map<RequestId, std::set<kafka::ErrorCode>> forbidden_;
    base::InstantMs last_rebalance_step_ = 0;  // a JoinGroup, or a record of the group

  private:
    std::set<kafka::ErrorCode> forbidden_errors(const consumer::Group::Members&, const Call&) const;

    std::map<std::string, uint64_t> newest_request_;  // by member id; see Call::sent
    std::set<std::string> misreported_;               // members of which a late request was served
};

}  // namespace groups::sim
