#include "common/kafka/codec.h"
#include "common/kafka/messages/allocate_producer_ids.h"
#include "common/kafka/messages/alter_partition.h"
#include "common/kafka/messages/broker_heartbeat.h"
#include "common/kafka/messages/broker_registration.h"
#include "common/kafka/messages/commit_tier.h"
#include "common/kafka/messages/report_load.h"
#include "common/kafka/messages/report_logs.h"
#include "common/kafka/messages/report_node.h"
#include "common/kafka/messages/unregister_broker.h"

namespace kafka {

MOLDAU_WIRE(BrokerRegistrationRequest);
MOLDAU_WIRE(BrokerRegistrationResponse);
MOLDAU_WIRE(BrokerHeartbeatRequest);
MOLDAU_WIRE(BrokerHeartbeatResponse);
MOLDAU_WIRE(UnregisterBrokerRequest);
MOLDAU_WIRE(UnregisterBrokerResponse);
MOLDAU_WIRE(AllocateProducerIdsRequest);
MOLDAU_WIRE(AllocateProducerIdsResponse);
MOLDAU_WIRE(AlterPartitionRequest);
MOLDAU_WIRE(AlterPartitionResponse);
MOLDAU_WIRE(ReportLogsRequest);
MOLDAU_WIRE(ReportLogsResponse);
MOLDAU_WIRE(ReportLoadRequest);
MOLDAU_WIRE(ReportLoadResponse);
MOLDAU_WIRE(ReportNodeRequest);
MOLDAU_WIRE(ReportNodeResponse);
MOLDAU_WIRE(CommitTierRequest);
MOLDAU_WIRE(CommitTierResponse);
MOLDAU_WIRE(ReportBucketRequest);
MOLDAU_WIRE(ReportBucketResponse);

}  // namespace kafka
