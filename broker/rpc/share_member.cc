#include "broker/rpc/share_member.h"

#include <utility>

namespace broker::rpc {

using kafka::ErrorCode;

ShareMember::ShareMember(std::shared_ptr<MemberBroker> broker, std::string group,
                         std::vector<std::string> topics)
    : HeartbeatLoop(std::move(broker), std::move(group), new_member_id()),
      topics_(std::move(topics)) {}

/// Always a full request: its response has the assignment, even if an earlier one was lost.
kafka::ShareGroupHeartbeatRequest ShareMember::heartbeat() const {
    kafka::ShareGroupHeartbeatRequest out;
    out.member_epoch = epoch_;
    out.subscribed_topic_names = topics_;
    return out;
}

void ShareMember::on_response(const kafka::ShareGroupHeartbeatResponse& response) {
    const auto code = response.error_code;
    if (code == ErrorCode::none) {
        epoch_ = response.member_epoch;
        if (response.assignment) assignment_ = *response.assignment;
        return;
    }
    assignment_ = {};
    const bool fenced = code == ErrorCode::unknown_member_id ||
                        code == ErrorCode::fenced_member_epoch ||
                        code == ErrorCode::group_id_not_found;
    if (std::exchange(epoch_, 0) != 0 && fenced) return;
    error_ = {code, response.error_message.value_or("")};
    stop();
}

}  // namespace broker::rpc
