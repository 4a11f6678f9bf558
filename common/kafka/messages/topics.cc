#include "common/kafka/codec.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/kafka/messages/deleted_topics.h"

namespace kafka {

MOLDAU_WIRE(CreateTopicsRequest);
MOLDAU_WIRE(CreateTopicsResponse);
MOLDAU_WIRE(DeleteTopicsRequest);
MOLDAU_WIRE(DeleteTopicsResponse);
MOLDAU_WIRE(AlterDeletedTopicRequest);
MOLDAU_WIRE(AlterDeletedTopicResponse);
MOLDAU_WIRE(DescribeDeletedTopicsRequest);
MOLDAU_WIRE(DescribeDeletedTopicsResponse);
MOLDAU_WIRE(CreatePartitionsRequest);
MOLDAU_WIRE(CreatePartitionsResponse);

}  // namespace kafka
