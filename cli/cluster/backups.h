#pragma once
#include "cli/client/kafka_client.h"
#include "common/kafka/messages/backups.h"

namespace cli {

/// kFailedPrecondition if it is Apache Kafka, or an older Moldau.
base::Result<Connection*> broker_with_backups(KafkaClient&);
/// The same, unless that broker can't use the cluster's bucket and another one can.
base::Result<Connection*> broker_with_the_bucket(KafkaClient&);
/// One attempt. `refresh`: the broker reads the bucket first.
base::Result<kafka::DescribeBackupsResponse> describe_backups(
    KafkaClient&, const base::Result<Connection*>& broker, bool refresh);

}  // namespace cli
