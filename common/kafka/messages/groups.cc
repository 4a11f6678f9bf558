#include "common/kafka/codec.h"
#include "common/kafka/messages/consumer_group_heartbeat.h"
#include "common/kafka/messages/heartbeat.h"
#include "common/kafka/messages/join_group.h"
#include "common/kafka/messages/leave_group.h"
#include "common/kafka/messages/share_group_heartbeat.h"
#include "common/kafka/messages/sync_group.h"

namespace kafka {

MOLDAU_WIRE(JoinGroupRequest);
MOLDAU_WIRE(JoinGroupResponse);
MOLDAU_WIRE(SyncGroupRequest);
MOLDAU_WIRE(SyncGroupResponse);
MOLDAU_WIRE(HeartbeatRequest);
MOLDAU_WIRE(HeartbeatResponse);
MOLDAU_WIRE(LeaveGroupRequest);
MOLDAU_WIRE(LeaveGroupResponse);
MOLDAU_WIRE(ConsumerGroupHeartbeatRequest);
MOLDAU_WIRE(ConsumerGroupHeartbeatResponse);
MOLDAU_WIRE(ShareGroupHeartbeatRequest);
MOLDAU_WIRE(ShareGroupHeartbeatResponse);

}  // namespace kafka
