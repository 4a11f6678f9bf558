#include "common/kafka/codec.h"
#include "common/kafka/messages/alter_partition_reassignments.h"
#include "common/kafka/messages/alter_replica_log_dirs.h"
#include "common/kafka/messages/elect_leaders.h"
#include "common/kafka/messages/list_partition_reassignments.h"

namespace kafka {

MOLDAU_WIRE(ElectLeadersRequest);
MOLDAU_WIRE(ElectLeadersResponse);
MOLDAU_WIRE(AlterPartitionReassignmentsRequest);
MOLDAU_WIRE(AlterPartitionReassignmentsResponse);
MOLDAU_WIRE(ListPartitionReassignmentsRequest);
MOLDAU_WIRE(ListPartitionReassignmentsResponse);
MOLDAU_WIRE(AlterReplicaLogDirsRequest);
MOLDAU_WIRE(AlterReplicaLogDirsResponse);

}  // namespace kafka
