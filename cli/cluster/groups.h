#pragma once
#include <string>
#include <vector>

#include "cli/client/kafka_client.h"
#include "cli/cluster/offsets.h"
#include "common/kafka/group_description.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka_client/groups.h"

// Requests to group coordinators. Each function makes one attempt, for KafkaClient::retry.
namespace cli {

using ListedGroup = kafka::ListGroupsResponse::ListedGroup;

/// The groups of all unfenced brokers, sorted by name.
base::Result<std::vector<ListedGroup>> list_groups(KafkaClient& client);
/// Finds a group of any type. kNotFound: there is no such group.
base::Result<kafka::GroupDescription> describe_group(KafkaClient& client, const std::string& group);
/// kFailedPrecondition: it has members. kNotFound: there is no such group.
base::Status delete_group(KafkaClient& client, const std::string& group);

/// The committed offsets, or the start offsets if the group is `shared`.
base::Result<kafka_client::GroupOffsets> fetch_group_offsets(KafkaClient& client,
                                                             const std::string& group, bool shared);
/// Creates the group if it doesn't exist. kFailedPrecondition: it has members.
base::Status store_group_offsets(KafkaClient& client, const std::string& group, bool shared,
                                 const TopicOffsets& offsets);

// Classic and consumer groups.
/// kFailedPrecondition: a member subscribes to the topic.
base::Status delete_commits(KafkaClient& client, const std::string& group, const Topic& topic);

// Share groups.
/// kFailedPrecondition: it has members.
base::Status delete_share_offsets(KafkaClient& client, const std::string& group,
                                  const std::string& topic);
/// The error for a cluster without share groups, with the command that enables them.
base::Status share_groups_disabled();

}  // namespace cli
