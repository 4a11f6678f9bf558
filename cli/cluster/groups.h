#pragma once
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/offsets.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/list_groups.h"

// Requests to group coordinators. Each function makes one attempt, for KafkaClient::retry.
namespace cli {

using DescribedGroup = kafka::DescribeGroupsResponse::DescribedGroup;
using ListedGroup = kafka::ListGroupsResponse::ListedGroup;

/// The groups of all unfenced brokers, sorted by name.
base::Result<std::vector<ListedGroup>> list_groups(KafkaClient& client);
/// kNotFound: there is no such group.
base::Result<DescribedGroup> describe_group(KafkaClient& client, const std::string& group);
base::Result<TopicOffsets> fetch_commits(KafkaClient& client, const std::string& group);
/// Creates the group if it doesn't exist. kFailedPrecondition: it has members.
base::Status commit_offsets(KafkaClient& client, const std::string& group,
                            const TopicOffsets& offsets);
/// kFailedPrecondition: it has members. kNotFound: there is no such group.
base::Status delete_group(KafkaClient& client, const std::string& group);

}  // namespace cli
