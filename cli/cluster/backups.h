#pragma once
#include "cli/client/kafka_client.h"
#include "common/kafka/messages/backups.h"

namespace cli {

/// kFailedPrecondition if it is Apache Kafka, or an older Moldau.
base::Result<Connection*> broker_with_backups(KafkaClient&);
/// One attempt. `refresh`: the broker reads the bucket first.
base::Result<kafka::DescribeBackupsResponse> describe_backups(KafkaClient&, bool refresh);

}  // namespace cli
