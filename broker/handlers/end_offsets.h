#pragma once
#include <map>
#include <string>

#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/base/ids.h"
#include "common/kafka/errors.h"

namespace broker::handlers {

struct EndOffset {
    kafka::ErrorCode error = kafka::ErrorCode::leader_not_available;
    base::Offset offset = -1;
    std::string blocked_by = {};  // what blocks the share group there
};
using EndOffsets = std::map<base::TopicPartition, EndOffset>;

/// Fills in the high watermarks of the map's partitions, by ListOffsets requests to their leaders
/// on behalf of the call's client. `done` runs on the call's shard, within five seconds.
/// `share_group` may be empty.
void find_end_offsets(const CallPtr&, const std::string& share_group, EndOffsets,
                      base::Function<void(const EndOffsets&)> done);

}  // namespace broker::handlers
