#pragma once
#include <cstdint>

#include "cli/client/kafka_client.h"
#include "cli/cluster/partition_leaders.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"

namespace cli {

/// One fetch from the leader, without retries. The last batch may be cut. kOutOfRange: the offset
/// is not in the log. kPermissionDenied: the user may not read the topic.
base::Result<base::Bytes> fetch_batches(KafkaClient&, const TopicPartition&, base::Offset,
                                        int32_t max_bytes);

}  // namespace cli
