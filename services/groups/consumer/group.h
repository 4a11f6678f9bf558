#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/kafka/messages/consumer_group_describe.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/offset_fetch.h"
#include "services/groups/assignment/assignor.h"
#include "services/groups/classic/group.h"
#include "services/groups/cluster.h"
#include "services/groups/config.h"
#include "services/groups/consumer_records.h"
#include "services/groups/effects.h"
#include "services/groups/offsets.h"

namespace groups::consumer {

class PatternSearch;

/// Member epochs of a heartbeat that leaves: for good, and as a static member that will return.
inline constexpr int32_t leave_epoch = -1;
inline constexpr int32_t away_epoch = -2;

struct Member {
    // The member's three records. Each is empty until it has been replayed.
    MemberMetadata metadata;
    Target target;
    CurrentAssignment current;
    bool has_metadata = false;
    bool has_target = false;
    bool has_current = false;

    // Not stored.
    base::InstantMs session_deadline = no_alarm;
    /// By when it must revoke its partitions; for a classic member, send JoinGroup or SyncGroup.
    base::InstantMs rebalance_deadline = no_alarm;
    base::InstantMs heartbeat_due = 0;
    base::InstantMs waiting_since = no_alarm;  // for partitions, a target or its pattern
    base::InstantMs spread_until = 0;          // when its first heartbeat after a wait is due
};

/// A group of the consumer protocol (KIP-848), which may also have classic members. Pure.
///
/// Its stored state changes only by records, each of which is applied at once and reported with
/// Turn::change(). Groups holds back the responses until those are committed, and undoes them if
/// they can't be written. A request that is rejected changes nothing.
class Group {
  public:
    enum class State : uint8_t { empty, assigning, reconciling, stable };
    using Members = std::map<std::string, Member>;
    using Heartbeat = kafka::ConsumerGroupHeartbeatRequest;
    using HeartbeatResponse = kafka::ConsumerGroupHeartbeatResponse;

    Group(std::string id, const Config& config, const Cluster& cluster)
        : id_(std::move(id)), config_(&config), cluster_(&cluster) {}
    Group(const Group&) = default;
    Group(Group&&) = default;
    Group& operator=(const Group&) = default;
    Group& operator=(Group&&) = default;
    virtual ~Group() = default;

    /// Records may come in any order that compaction can leave.
    void replay(ConsumerRecord);
    /// Whether every record has been deleted.
    bool is_vacant() const;
    /// The records that delete the group, in Kafka's order.
    std::vector<Record> tombstones() const;

    /// The request must have passed check_heartbeat().
    HeartbeatResponse heartbeat(const Heartbeat&, const Caller&, Turn&,
                                const std::optional<MemberMetadata::Streams>& = std::nullopt);

    // The classic protocol. Nothing is parked: each request gets its response in its turn.
    void join(const kafka::JoinGroupRequest&, const Caller&, Turn&);
    void sync(const kafka::SyncGroupRequest&, RequestId, Turn&);
    void heartbeat(const kafka::HeartbeatRequest&, RequestId, Turn&);
    /// Removes members of either protocol.
    void leave(const kafka::LeaveGroupRequest&, RequestId, int16_t version, Turn&);

    /// Takes over the members of a classic group into this new one. Returns why it can't.
    std::optional<std::string> upgrade(const classic::Group&, Turn&);
    /// Whether it has only classic members, and may become a classic group.
    bool should_downgrade() const;
    classic::Group downgraded(Now) const;

    /// The topic ids of a commit must be set (KIP-1251).
    kafka::ErrorCode check_commit(const kafka::OffsetCommitRequest&, int16_t version, Now) const;
    kafka::ErrorCode check_commit(const kafka::TxnOffsetCommitRequest&, int16_t version) const;
    kafka::ErrorCode check_fetch(const kafka::OffsetFetchRequest::OffsetFetchRequestGroup&) const;

    /// Restarts all timers.
    void resume(Turn&);
    /// Changes have been undone by replay(): repairs the state that is not stored.
    void undone(Turn&);
    void tick(Turn&);
    base::InstantMs alarm() const { return alarm_; }

    const std::string& id() const { return id_; }
    const Members& members() const { return members_; }
    const std::map<std::string, ResolvedPattern>& patterns() const { return patterns_; }
    int32_t epoch() const { return epoch_.value_or(GroupEpoch{}).epoch; }
    int32_t assignment_epoch() const { return target_epoch_.value_or(TargetEpoch{}).epoch; }
    /// All records of the group: equal in two groups exactly if their stored state is.
    std::vector<ConsumerRecord> records() const;
    State state() const;
    kafka::ConsumerGroupDescribeResponse::DescribedGroup describe() const;
    /// Whether no Kafka client is a member by the consumer protocol. The group would then be a
    /// classic one if the gRPC clients had not chosen otherwise (decision 53).
    bool passes_as_classic() const;
    kafka::DescribeGroupsResponse::DescribedGroup describe_as_classic() const;

    // See AnyGroup.
    static std::string_view type_name() { return "consumer"; }
    std::string_view state_name() const;
    static const std::optional<std::string>& protocol_type();
    int32_t generation() const { return epoch(); }
    static bool of_consumers() { return true; }
    bool is_empty() const { return members_.empty(); }
    bool is_unused() const { return is_empty(); }
    bool subscribed_to(const std::string& topic) const;
    std::optional<Offsets::Expiry> offset_expiry() const;

  protected:
    // The rules in which share groups and streams groups differ.
    virtual GroupType type() const { return GroupType::consumer; }
    virtual Record encode(const ConsumerRecord& record) const { return to_record(record); }
    virtual const config::MembershipSettings& membership() const { return settings().membership; }
    virtual assignment::Output assign(assignment::Input&) const;
    /// Whether some of the member's topics can't be assigned yet.
    virtual bool awaits_topics(const Member& member) const { return awaits_pattern(member); }
    /// Why the members get nothing although the group is stable. It is empty if they do.
    virtual std::string problem() const { return {}; }
    virtual int64_t target_delay_ms(Now) const;
    virtual std::set<std::string_view> subscribed_topics() const;
    /// The group epoch rises when this changes.
    virtual int64_t input_hash() const { return metadata_hash(*cluster_, subscribed_topics()); }
    virtual PartitionSet subscribed_part(const Member&, const PartitionSet&) const;
    /// Whether the member has to wait until another one has revoked the partition.
    virtual bool is_taken(const Member&, const base::TopicPartition& partition) {
        return is_held(partition);
    }
    /// The id under which members hold the partitions of a topic.
    virtual base::TopicId held_id(const std::string& /*name*/, const base::TopicId& id) const {
        return id;
    }

    const Cluster& cluster() const { return *cluster_; }
    bool is_held(const base::TopicPartition&);
    /// It rises with each change of the stored state.
    uint64_t revision() const { return revision_; }
    void bump_epoch(std::string reason, Turn&);
    template <class T>
    void write(const std::string& name, T value, Turn& turn) {
        write_value(name, std::optional<T>(std::move(value)), turn);
    }

  private:
    using Entry = Members::value_type;
    using Owned = std::optional<PartitionSet>;  // as a member reports them; nullopt: unchanged
    /// A member that joins or heartbeats, once its request has been checked.
    struct Update {
        std::string member_id;
        std::optional<std::string> replaces;     // the previous member of the same instance
        std::optional<MemberMetadata> metadata;  // nullopt: unchanged
        Owned owned;
    };
    /// When the last search for a pattern began.
    struct PatternCheck {
        base::InstantMs at = 0;
        std::optional<uint64_t> topic_set;  // Cluster::topic_set_hash()
    };
    static constexpr const char* pattern_matches_changed = "the topics of a pattern changed";

    // state.cc
    /// Applies the record, and returns the one that undoes it.
    ConsumerRecord apply(ConsumerRecord);
    void write_value(const std::string& name, ConsumerRecord::Value, Turn&);
    template <class T>
    void erase(const std::string& name, Turn& turn) {
        write_value(name, std::optional<T>(), turn);
    }
    void erase_member(const std::string& member_id, Turn&);
    void index(const CurrentAssignment&, bool held);
    const Entry* static_member(const std::string& instance_id) const;
    kafka::ErrorCode check_member(const std::string& member_id,
                                  const std::optional<std::string>& instance_id) const;
    const config::ConsumerGroupSettings& settings() const;

    // heartbeat.cc. A check returns the response that rejects the request.
    std::optional<HeartbeatResponse> check_join(const Heartbeat&, Update&) const;
    std::optional<HeartbeatResponse> check_epoch(const Heartbeat&, const Owned&) const;
    std::optional<HeartbeatResponse> check_bounds(const Update&) const;
    const Member* existing(const Update&) const;
    HeartbeatResponse leave(const Heartbeat&, Turn&);
    /// Returns whether the member's assigned partitions have changed.
    bool update(Update, const Caller&, Turn&);
    void replace(const std::string& old_id, const std::string& new_id, Turn&);

    // epochs.cc
    void refresh(Turn&);
    void remove(const std::vector<std::string>& member_ids, std::string_view why, Turn&);
    void update_target(const std::string& caller_id, Turn&);
    std::string_view assignor() const;
    void report(GroupEvent::Kind, Turn&, std::string reason = {}) const;
    void report_if_stable(Turn&);

    // reconcile.cc
    /// Returns whether the member's assigned partitions have changed.
    bool reconcile(Entry&, const Owned&, bool subscription_changed, Turn&);
    bool is_reconciled(const Member&) const;
    CurrentAssignment next_assignment(const Member&, const Owned&);
    bool awaits_held_partition(const Member&);

    // subscriptions.cc
    const std::vector<std::string>& pattern_topics(const MemberMetadata&) const;
    bool awaits_pattern(const Member&) const;
    bool subscribes(const MemberMetadata&, std::string_view topic) const;
    bool is_in_use(const std::string& pattern) const;
    void forget_if_unused(const std::string& pattern, Turn&);
    bool resolve(const std::string& pattern, const Caller&, Turn&);
    bool continue_search(Turn&);

    // offset_rules.cc
    template <class Commit>
    bool may_commit(const Commit&, const CurrentAssignment&) const;

    // timers.cc
    int32_t session_timeout_ms(const Entry&) const;
    int32_t next_interval_ms(Entry&, Now) const;
    void renew_session(Entry&, int32_t next_heartbeat_ms, Now);
    void start_rebalance_timer(Member&, Now);
    void start_missing_timers(Now);
    void expire(base::InstantMs Member::*deadline, std::string_view why, Turn&);
    void wake_by(base::InstantMs deadline) { alarm_ = std::min(alarm_, deadline); }

    // classic_members.cc
    bool supports(const kafka::JoinGroupRequest&, const Update&) const;
    kafka::ErrorCode check_classic(const std::string& member_id,
                                   const std::optional<std::string>& instance_id,
                                   int32_t generation) const;

    std::string id_;
    const Config* config_;
    const Cluster* cluster_;

    std::optional<GroupEpoch> epoch_;
    std::optional<TargetEpoch> target_epoch_;
    std::optional<PartitionMetadata> partition_metadata_;
    Members members_;
    std::map<std::string, ResolvedPattern> patterns_;

    // Not stored.
    int64_t seen_version_ = -1;  // of the cluster, when the metadata hash was last compared
    uint64_t revision_ = 0;
    /// The partitions that members hold or have yet to revoke. Kept only during a rebalance.
    std::optional<std::set<base::TopicPartition>> held_;
    std::map<std::string, PatternCheck> pattern_checks_;
    std::shared_ptr<PatternSearch> search_;  // at most one at a time
    bool rebalancing_ = false;               // its end has yet to be reported
    base::InstantMs alarm_ = no_alarm;
};

/// The checks of a heartbeat that need no group. Returns the response that rejects it.
std::optional<Group::HeartbeatResponse> check_heartbeat(const Group::Heartbeat&, int16_t version,
                                                        const config::ConsumerGroupSettings&);

}  // namespace groups::consumer
