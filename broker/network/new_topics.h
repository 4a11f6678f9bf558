#pragma once
#include "broker/handlers/handlers.h"
#include "broker/requests/call.h"
#include "common/base/function.h"

namespace broker {

// Whether a request names a topic that this broker does not know yet, although another broker may
// have reported it to the client. Produce waits per topic instead (TopicWaits). Fetch does not
// wait: consumers retry, and their other partitions must not be delayed.
#define MOLDAU_NAMES_TOPICS(name) \
    bool names_unknown_topic(const Call&, const kafka::name##Request&);
MOLDAU_NAMES_TOPICS(AddPartitionsToTxn)
MOLDAU_NAMES_TOPICS(DeleteRecords)
MOLDAU_NAMES_TOPICS(DescribeConfigs)
MOLDAU_NAMES_TOPICS(DescribeProducers)
MOLDAU_NAMES_TOPICS(DescribeTopicPartitions)
MOLDAU_NAMES_TOPICS(ListOffsets)
MOLDAU_NAMES_TOPICS(Metadata)
MOLDAU_NAMES_TOPICS(OffsetForLeaderEpoch)
#undef MOLDAU_NAMES_TOPICS

/// The request types listed above.
template <class Request>
concept MayNameTopics = requires(const Call& call, const Request& request) {
    names_unknown_topic(call, request);
};

/// Runs `then` on the call's shard once this broker has applied everything that the controller had
/// decided at the time of the call, or after half a second.
void catch_up(const CallPtr&, base::Function<void()> then);

}  // namespace broker
