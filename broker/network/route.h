#pragma once
#include <optional>
#include <string>

#include "broker/handlers/handlers.h"
#include "broker/requests/call.h"
#include "common/base/ids.h"

namespace broker {

/// Which other broker answers a request, as far as this one knows the newest, where clients can't
/// choose whom they ask (the call has a relay): who leads the partitions that it is about, who
/// coordinates the group, or the broker that it names. Nothing: this one does.
///
/// Clients send together what one broker leads. If this broker knows of a change that its client
/// has not heard of, the first partition decides, and the answer says of the others that they have
/// moved: the client looks anew, and sends them apart. What all brokers are to be asked for is
/// gathered by its handler (handlers/gather.h).
template <class Request>
std::optional<base::BrokerId> who_answers(const Call&, const Request&) {
    return std::nullopt;  // anybody
}

#define MOLDAU_ROUTED(name) \
    std::optional<base::BrokerId> who_answers(const Call&, const kafka::name##Request&);
MOLDAU_ROUTED(Produce)
MOLDAU_ROUTED(Fetch)
MOLDAU_ROUTED(ShareFetch)
MOLDAU_ROUTED(ShareAcknowledge)
MOLDAU_ROUTED(ListOffsets)
MOLDAU_ROUTED(OffsetForLeaderEpoch)
MOLDAU_ROUTED(DeleteRecords)
MOLDAU_ROUTED(JoinGroup)
MOLDAU_ROUTED(SyncGroup)
MOLDAU_ROUTED(Heartbeat)
MOLDAU_ROUTED(LeaveGroup)
MOLDAU_ROUTED(ConsumerGroupHeartbeat)
MOLDAU_ROUTED(ShareGroupHeartbeat)
MOLDAU_ROUTED(StreamsGroupHeartbeat)
MOLDAU_ROUTED(AlterShareGroupOffsets)
MOLDAU_ROUTED(DeleteShareGroupOffsets)
MOLDAU_ROUTED(OffsetCommit)
MOLDAU_ROUTED(OffsetFetch)
MOLDAU_ROUTED(OffsetDelete)
MOLDAU_ROUTED(DescribeConfigs)
MOLDAU_ROUTED(DescribeProducers)
MOLDAU_ROUTED(InitProducerId)
MOLDAU_ROUTED(AddPartitionsToTxn)
MOLDAU_ROUTED(AddOffsetsToTxn)
MOLDAU_ROUTED(EndTxn)
MOLDAU_ROUTED(TxnOffsetCommit)
MOLDAU_ROUTED(WriteTxnMarkers)
#undef MOLDAU_ROUTED

bool coordinated_elsewhere(const Call&, const std::string& group);

}  // namespace broker
