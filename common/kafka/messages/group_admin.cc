#include "common/kafka/codec.h"
#include "common/kafka/messages/alter_share_group_offsets.h"
#include "common/kafka/messages/consumer_group_describe.h"
#include "common/kafka/messages/delete_share_group_offsets.h"
#include "common/kafka/messages/delete_share_group_state.h"
#include "common/kafka/messages/describe_share_group_offsets.h"
#include "common/kafka/messages/initialize_share_group_state.h"
#include "common/kafka/messages/read_share_group_state.h"
#include "common/kafka/messages/read_share_group_state_summary.h"
#include "common/kafka/messages/share_group_describe.h"
#include "common/kafka/messages/streams_group_describe.h"
#include "common/kafka/messages/streams_group_heartbeat.h"

namespace kafka {

MOLDAU_WIRE(ConsumerGroupDescribeRequest);
MOLDAU_WIRE(ConsumerGroupDescribeResponse);
MOLDAU_WIRE(ShareGroupDescribeRequest);
MOLDAU_WIRE(ShareGroupDescribeResponse);
MOLDAU_WIRE(InitializeShareGroupStateRequest);
MOLDAU_WIRE(InitializeShareGroupStateResponse);
MOLDAU_WIRE(ReadShareGroupStateRequest);
MOLDAU_WIRE(ReadShareGroupStateResponse);
MOLDAU_WIRE(DeleteShareGroupStateRequest);
MOLDAU_WIRE(DeleteShareGroupStateResponse);
MOLDAU_WIRE(ReadShareGroupStateSummaryRequest);
MOLDAU_WIRE(ReadShareGroupStateSummaryResponse);
MOLDAU_WIRE(DescribeShareGroupOffsetsRequest);
MOLDAU_WIRE(DescribeShareGroupOffsetsResponse);
MOLDAU_WIRE(AlterShareGroupOffsetsRequest);
MOLDAU_WIRE(AlterShareGroupOffsetsResponse);
MOLDAU_WIRE(DeleteShareGroupOffsetsRequest);
MOLDAU_WIRE(DeleteShareGroupOffsetsResponse);
MOLDAU_WIRE(StreamsGroupHeartbeatRequest);
MOLDAU_WIRE(StreamsGroupHeartbeatResponse);
MOLDAU_WIRE(StreamsGroupDescribeRequest);
MOLDAU_WIRE(StreamsGroupDescribeResponse);

}  // namespace kafka
