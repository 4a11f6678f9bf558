#include "common/kafka/codec.h"
#include "common/kafka/messages/offset_commit.h"
#include "common/kafka/messages/offset_fetch.h"

namespace kafka {

MOLDAU_WIRE(OffsetCommitRequest);
MOLDAU_WIRE(OffsetCommitResponse);
MOLDAU_WIRE(OffsetFetchRequest);
MOLDAU_WIRE(OffsetFetchResponse);

}  // namespace kafka
