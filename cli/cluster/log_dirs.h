#pragma once
#include <cstdint>

#include "cli/client/kafka_client.h"
#include "cli/terminal/output.h"

namespace cli {

/// One object for each of the broker's log directories. Unknown numbers are null.
base::Result<Json> describe_log_dirs(KafkaClient&, int32_t broker);
void print_log_dirs(const Json& directories);

}  // namespace cli
