#include "common/kafka/codec.h"
#include "common/kafka/messages/fetch.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/messages/list_offsets.h"
#include "common/kafka/messages/offset_for_leader_epoch.h"
#include "common/kafka/messages/produce.h"

namespace kafka {

MOLDAU_WIRE(ProduceRequest);
MOLDAU_WIRE(ProduceResponse);
MOLDAU_WIRE(FetchRequest);
MOLDAU_WIRE(FetchResponse);
MOLDAU_WIRE(ListOffsetsRequest);
MOLDAU_WIRE(ListOffsetsResponse);
MOLDAU_WIRE(OffsetForLeaderEpochRequest);
MOLDAU_WIRE(OffsetForLeaderEpochResponse);
MOLDAU_WIRE(InitProducerIdRequest);
MOLDAU_WIRE(InitProducerIdResponse);

}  // namespace kafka
