// Administrative requests about records, groups, transactions and the cluster.
#include "common/kafka/codec.h"
#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/describe_cluster.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/describe_log_dirs.h"
#include "common/kafka/messages/describe_producers.h"
#include "common/kafka/messages/describe_topic_partitions.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka/messages/list_transactions.h"
#include "common/kafka/messages/offset_delete.h"

namespace kafka {

MOLDAU_WIRE(DeleteGroupsRequest);
MOLDAU_WIRE(DeleteGroupsResponse);
MOLDAU_WIRE(DeleteRecordsRequest);
MOLDAU_WIRE(DeleteRecordsResponse);
MOLDAU_WIRE(DescribeClusterRequest);
MOLDAU_WIRE(DescribeClusterResponse);
MOLDAU_WIRE(DescribeGroupsRequest);
MOLDAU_WIRE(DescribeGroupsResponse);
MOLDAU_WIRE(DescribeLogDirsRequest);
MOLDAU_WIRE(DescribeLogDirsResponse);
MOLDAU_WIRE(DescribeProducersRequest);
MOLDAU_WIRE(DescribeProducersResponse);
MOLDAU_WIRE(DescribeTopicPartitionsRequest);
MOLDAU_WIRE(DescribeTopicPartitionsResponse);
MOLDAU_WIRE(DescribeTransactionsRequest);
MOLDAU_WIRE(DescribeTransactionsResponse);
MOLDAU_WIRE(ListGroupsRequest);
MOLDAU_WIRE(ListGroupsResponse);
MOLDAU_WIRE(ListTransactionsRequest);
MOLDAU_WIRE(ListTransactionsResponse);
MOLDAU_WIRE(OffsetDeleteRequest);
MOLDAU_WIRE(OffsetDeleteResponse);

}  // namespace kafka
