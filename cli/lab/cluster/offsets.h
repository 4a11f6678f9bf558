#pragma once
#include <map>
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "common/base/ids.h"
#include "common/base/status.h"

namespace lab {

using Offsets = std::vector<base::Offset>;  // by partition

/// The high watermarks of the topic's partitions. Retries until the client's deadline.
base::Result<Offsets> end_offsets(cli::KafkaClient&, const std::string& topic);

/// Whether the leaders' disks have no record below these offsets. False while a leader can't tell.
base::Result<bool> have_left_disks(cli::KafkaClient&, const std::string& topic, const Offsets&);

/// The lowest offset that any group has committed in each partition of the topic.
base::Result<std::map<int32_t, base::Offset>> committed_offsets(cli::KafkaClient&,
                                                                const std::string& topic);

}  // namespace lab
