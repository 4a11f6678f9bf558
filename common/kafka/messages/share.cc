#include "common/kafka/codec.h"
#include "common/kafka/messages/share_acknowledge.h"
#include "common/kafka/messages/share_fetch.h"
#include "common/kafka/messages/write_share_group_state.h"

namespace kafka {

MOLDAU_WIRE(ShareFetchRequest);
MOLDAU_WIRE(ShareFetchResponse);
MOLDAU_WIRE(ShareAcknowledgeRequest);
MOLDAU_WIRE(ShareAcknowledgeResponse);
MOLDAU_WIRE(WriteShareGroupStateRequest);
MOLDAU_WIRE(WriteShareGroupStateResponse);

}  // namespace kafka
