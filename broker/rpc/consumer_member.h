#pragma once
#include <memory>
#include <optional>
#include <string>

#include "broker/rpc/group_member.h"
#include "broker/rpc/heartbeat_loop.h"
#include "common/base/function.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"

namespace broker::rpc {

/// A member of the consumer protocol (KIP-848) that acts for a gRPC client during one JoinGroup
/// call. The client confirms each change of its partitions by joining again, and only that next
/// call reports partitions as given up.
class ConsumerMember final : public HeartbeatLoop<kafka::ConsumerGroupHeartbeatRequest,
                                                  kafka::ConsumerGroupHeartbeatResponse> {
  public:
    /// `on_assignment` runs after the join, and whenever the partitions or the epoch change.
    /// `on_classic` runs instead if the group can't use this protocol. Neither runs after end().
    ConsumerMember(std::shared_ptr<MemberBroker>, GroupJoinRequest,
                   GroupMember::AssignmentCallback on_assignment,
                   base::Function<void()> on_classic);

    /// Same contract as GroupMember's.
    void end(bool will_rejoin);

  private:
    kafka::ConsumerGroupHeartbeatRequest heartbeat() const override;
    void on_response(const kafka::ConsumerGroupHeartbeatResponse&) override;
    void on_error(const kafka::Error&);
    void update(int32_t epoch, PartitionsByTopic);
    PartitionsByTopic named(const kafka::MemberAssignment&) const;
    void leave_classic_member();
    void report_loss();

    const GroupJoinRequest request_;
    GroupMember::AssignmentCallback on_assignment_;
    base::Function<void()> on_classic_;
    std::optional<std::string> assignor_;
    int32_t epoch_ = 0;
    /// All that the client may be reading. It only grows.
    PartitionsByTopic owned_;
    std::optional<PartitionsByTopic> reported_;  // in the last reply
    std::optional<base::InstantMs> revoked_at_;
};

}  // namespace broker::rpc
