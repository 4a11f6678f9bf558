#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/kafka/messages/share_group_describe.h"
#include "services/groups/consumer/group.h"
#include "services/groups/share_messages.h"
#include "services/groups/share_records.h"

namespace groups::share {

/// The members of a share group (KIP-932). Pure.
///
/// Sessions, epochs and targets are those of a consumer group. But a partition may have several
/// members, so none waits for another to revoke it; and it is assigned only once its share
/// coordinator has initialized its state.
class Group final : private consumer::Group {
    using Base = consumer::Group;

  public:
    Group(std::string id, const Config& config, const Cluster& cluster)
        : Base(std::move(id), config, cluster) {}

    void replay(ShareRecord);
    bool is_vacant() const { return Base::is_vacant() && !state_; }
    /// The records that delete the group, which must be empty.
    std::vector<Record> tombstones() const;
    /// All records of the group: equal in two groups exactly if their stored state is.
    std::vector<Record> records() const;

    /// The request must have passed check_heartbeat().
    HeartbeatResult heartbeat(const kafka::ShareGroupHeartbeatRequest&, const Caller&, Turn&);
    StateCall alter_offsets(const OffsetsChange&, Turn&);
    StateCall delete_offsets(const OffsetsDeletion&, Turn&);
    /// Records the results, and returns the call. It has an error if the group has given up on it.
    StateCall finish(StateCall, Turn&);

    const StatePartitions& state_partitions() const;
    /// Whether share coordinators may have state for it, which must be deleted before the group.
    bool has_state() const { return !state_partitions().names.empty(); }
    kafka::ShareGroupDescribeResponse::DescribedGroup describe() const;
    using Base::assignment_epoch;
    using Base::epoch;
    using Base::id;
    using Base::members;

    // See AnyGroup. A share group has no committed offsets, and never expires.
    void resume(Turn&);
    void undone(Turn&);
    using Base::alarm;
    using Base::generation;
    using Base::is_empty;
    using Base::is_unused;
    using Base::subscribed_to;
    using Base::tick;
    static std::string_view type_name() { return "share"; }
    std::string_view state_name() const { return is_empty() ? "Empty" : "Stable"; }
    static const std::optional<std::string>& protocol_type();
    static bool of_consumers() { return false; }
    static std::optional<Offsets::Expiry> offset_expiry() { return std::nullopt; }
    static kafka::ErrorCode check_commit(const auto&...) {
        return kafka::ErrorCode::group_id_not_found;
    }
    static kafka::ErrorCode check_fetch(const auto&) {
        return kafka::ErrorCode::group_id_not_found;
    }

  private:
    /// Only one call is in flight at a time, so that a deletion can't overtake an initialization.
    struct PendingCall {
        StateCall::Kind kind = StateCall::Kind::initialize;
        int32_t epoch = 0;
        base::InstantMs deadline = 0;  // after which it counts as lost
    };

    // group.cc
    GroupType type() const override { return GroupType::share; }
    Record encode(const consumer::ConsumerRecord&) const override;
    const config::MembershipSettings& membership() const override;
    assignment::Output assign(assignment::Input&) const override;
    bool awaits_topics(const consumer::Member&) const override;
    int64_t target_delay_ms(Now) const override;
    bool is_taken(const consumer::Member&, const base::TopicPartition&) override { return false; }

    // state_calls.cc
    /// How many of the topic's partitions, from 0 on, are initialized.
    int32_t initialized_count(const base::TopicId&) const;
    bool is_fully_initialized() const;
    bool is_calling(Now now) const { return call_ && now.instant < call_->deadline; }
    StateCall initialize_subscribed(bool epoch_is_new, Turn&);
    StateCall start_initializing(std::vector<StateCall::Partition>, Turn&);
    StateCall start_call(StateCall::Kind, std::vector<StateCall::Partition>, Now);
    std::optional<StateCall> check_offsets_request(Now) const;
    void bump_empty_group(Turn&);
    /// Leaves out erased topics, whose state the share coordinators drop by themselves.
    void write_state(StatePartitions, Turn&);

    std::optional<StatePartitions> state_;

    // Not stored.
    std::optional<PendingCall> call_;
    base::InstantMs retry_at_ = 0;  // after an initialization has failed
    /// The cluster's version and the group epoch when every subscribed partition was initialized.
    std::optional<std::pair<int64_t, int32_t>> initialized_at_;
};

/// The checks of a heartbeat that need no group. Returns why it is invalid.
std::optional<std::string> check_heartbeat(const kafka::ShareGroupHeartbeatRequest&);

}  // namespace groups::share
