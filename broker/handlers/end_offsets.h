#pragma once
#include <map>

#include "base/function.h"
#include "base/ids.h"
#include "broker/requests/call.h"
#include "kafka/errors.h"

namespace broker::handlers {

struct EndOffset {
    kafka::ErrorCode error = kafka::ErrorCode::leader_not_available;
    base::Offset offset = -1;
};
using EndOffsets = std::map<base::TopicPartition, EndOffset>;

/// Fills in the high watermarks of the map's partitions, by ListOffsets requests to their leaders
/// on behalf of the call's client. `done` runs on the call's shard, within five seconds.
void find_end_offsets(const CallPtr&, EndOffsets, base::Function<void(const EndOffsets&)> done);

}  // namespace broker::handlers
