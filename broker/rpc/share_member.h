#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/rpc/heartbeat_loop.h"
#include "common/kafka/messages/share_group_heartbeat.h"

namespace broker::rpc {

/// A share group member (KIP-932) that acts for a gRPC client. If it is fenced it joins again by
/// itself: records are locked by sessions, which don't depend on the member's epoch.
class ShareMember final
    : public HeartbeatLoop<kafka::ShareGroupHeartbeatRequest, kafka::ShareGroupHeartbeatResponse> {
  public:
    ShareMember(std::shared_ptr<MemberBroker>, std::string group, std::vector<std::string> topics);

    const kafka::MemberAssignment& assignment() const { return assignment_; }
    /// Set once the group has rejected the member for good.
    const std::optional<kafka::Error>& error() const { return error_; }

  private:
    kafka::ShareGroupHeartbeatRequest heartbeat() const override;
    void on_response(const kafka::ShareGroupHeartbeatResponse&) override;

    const std::vector<std::string> topics_;
    int32_t epoch_ = 0;
    kafka::MemberAssignment assignment_;
    std::optional<kafka::Error> error_;
};

}  // namespace broker::rpc
