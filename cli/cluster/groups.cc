#include "cli/cluster/groups.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "kafka/messages/alter_share_group_offsets.h"
#include "kafka/messages/delete_groups.h"
#include "kafka/messages/delete_share_group_offsets.h"
#include "kafka/messages/offset_commit.h"
#include "kafka/messages/offset_delete.h"
#include "kafka/messages/offset_fetch.h"

namespace cli {
namespace {

base::Result<kafka::ListGroupsResponse> list_groups_of(KafkaClient& client, int32_t broker) {
    // An unresponsive broker is soon fenced; the next attempt finds its groups on the others.
    constexpr std::chrono::seconds timeout{5};
    const Deadline deadline = client.deadline_within(timeout);
    ASSIGN_OR_RETURN(Connection * connection, client.broker(broker, deadline));
    return connection->call<kafka::ListGroupsResponse>(kafka::ListGroupsRequest{}, deadline);
}

template <class Response, class Request>
base::Result<kafka::GroupDescription> request_description(Connection& coordinator,
                                                          const Request& request,
                                                          Deadline deadline) {
    ASSIGN_OR_RETURN(const auto response, coordinator.call<Response>(request, deadline));
    if (response.groups.size() != 1)
        return base::internal("the coordinator's response lacks the group");
    return kafka::group_description(response.groups.front());
}

base::Result<kafka::GroupDescription> describe_as(kafka::GroupType type, Connection& coordinator,
                                                  const std::string& group, Deadline deadline) {
    if (type == kafka::GroupType::consumer)
        return request_description<kafka::ConsumerGroupDescribeResponse>(
            coordinator, kafka::ConsumerGroupDescribeRequest{.group_ids = {group}}, deadline);
    if (type == kafka::GroupType::share)
        return request_description<kafka::ShareGroupDescribeResponse>(
            coordinator, kafka::ShareGroupDescribeRequest{.group_ids = {group}}, deadline);
    return request_description<kafka::DescribeGroupsResponse>(
        coordinator, kafka::DescribeGroupsRequest{.groups = {group}}, deadline);
}

/// Like failure(), for a change to a group; adds what to do about the usual errors.
base::Status check_group_change(kafka::ErrorCode code, const std::optional<std::string>& message,
                                const std::string& context) {
    using enum kafka::ErrorCode;
    if (code == none) return base::ok();
    base::Status error = failure(code, message, context);
    if (code == non_empty_group || code == group_subscribed_to_topic)
        return base::precondition(base::message(error) + "\nStop its consumers first.");
    if (code == group_id_not_found)
        return base::not_found(base::message(error) + "\nTo see all: moldau group list");
    return error;
}

}  // namespace

base::Result<std::vector<ListedGroup>> list_groups(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
    std::vector<ListedGroup> out;
    for (const auto& broker : metadata.brokers) {
        auto response = list_groups_of(client, broker.node_id);
        if (absl::IsDeadlineExceeded(response.status()))
            return absl::AbortedError(response.status().message());
        RETURN_IF_ERROR(response.status());
        if (response->error_code != kafka::ErrorCode::none)
            return failure(response->error_code, std::nullopt,
                           "can't list the groups of broker " + std::to_string(broker.node_id));
        for (auto& group : response->groups) out.push_back(std::move(group));
    }
    std::ranges::sort(out, {}, &ListedGroup::group_id);
    return out;
}

base::Result<kafka::GroupDescription> describe_group(KafkaClient& client,
                                                     const std::string& group) {
    ASSIGN_OR_RETURN(Connection* const coordinator, client.coordinator(group));
    for (const kafka::GroupType type :
         kafka::group_types_to_try(coordinator->serves(kafka::ApiKey::consumer_group_describe),
                                   coordinator->serves(kafka::ApiKey::share_group_describe))) {
        ASSIGN_OR_RETURN(auto found, describe_as(type, *coordinator, group, client.deadline()));
        if (found.error_code == kafka::ErrorCode::group_id_not_found) continue;
        RETURN_IF_ERROR(check_error(found, "group '" + group + "'"));
        return found;
    }
    return base::not_found("there is no group '" + group + "'\nTo see all: moldau group list");
}

base::Result<TopicOffsets> fetch_commits(KafkaClient& client, const std::string& group) {
    kafka::OffsetFetchRequest request;
    request.group_id = group;
    request.topics.reset();
    constexpr kafka::Version one_group = 7;  // later versions take a list of groups
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::OffsetFetchResponse>(
                                              client.coordinator(group), request, one_group));
    const std::string context = "can't read the committed offsets of group '" + group + "'";
    RETURN_IF_ERROR(check_access(response.error_code, context, "DESCRIBE on this GROUP"));
    TopicOffsets out;
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            RETURN_IF_ERROR(check_error(p.error_code, context));
            if (p.committed_offset >= 0) out[{topic.name, p.partition_index}] = p.committed_offset;
        }
    return out;
}

base::Status commit_offsets(KafkaClient& client, const std::string& group,
                            const TopicOffsets& offsets) {
    kafka::OffsetCommitRequest request;
    request.group_id = group;
    for (const auto& [partition, offset] : offsets) {
        if (request.topics.empty() || request.topics.back().name != partition.first)
            request.topics.emplace_back().name = partition.first;
        auto& entry = request.topics.back().partitions.emplace_back();
        entry.partition_index = partition.second;
        entry.committed_offset = offset;
    }
    constexpr kafka::Version by_name = 9;  // later versions use topic ids
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::OffsetCommitResponse>(
                                              client.coordinator(group), request, by_name));
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            if (p.error_code == kafka::ErrorCode::none) continue;
            base::Status error = failure(p.error_code, std::nullopt,
                                         "can't reset the offset of group '" + group + "' in " +
                                             partition_text({topic.name, p.partition_index}));
            // A group with members rejects a non-member's commit with these errors.
            if (p.error_code == kafka::ErrorCode::unknown_member_id ||
                p.error_code == kafka::ErrorCode::illegal_generation)
                return base::precondition(base::message(error) +
                                          "\nIt has members: stop its consumers first.");
            return error;
        }
    return base::ok();
}

base::Status delete_group(KafkaClient& client, const std::string& group) {
    kafka::DeleteGroupsRequest request;
    request.groups_names.push_back(group);
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::DeleteGroupsResponse>(client.coordinator(group), request));
    for (const auto& result : response.results)
        RETURN_IF_ERROR(check_group_change(result.error_code, std::nullopt,
                                           "can't delete the group '" + group + "'"));
    return base::ok();
}

base::Status delete_commits(KafkaClient& client, const std::string& group, const Topic& topic) {
    kafka::OffsetDeleteRequest request;
    request.group_id = group;
    auto& requested = request.topics.emplace_back();
    requested.name = topic.name.value_or("");
    for (const base::PartitionIndex index : all_partitions(topic))
        requested.partitions.push_back({index});
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::OffsetDeleteResponse>(client.coordinator(group), request));
    const std::string context =
        "can't delete the offsets of group '" + group + "' in '" + requested.name + "'";
    RETURN_IF_ERROR(check_group_change(response.error_code, std::nullopt, context));
    for (const auto& result : response.topics)
        for (const auto& p : result.partitions)
            RETURN_IF_ERROR(check_group_change(p.error_code, std::nullopt, context));
    return base::ok();
}

base::Result<kafka::ShareOffsets> fetch_share_offsets(KafkaClient& client,
                                                      const std::string& group) {
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::DescribeShareGroupOffsetsResponse>(
                         client.coordinator(group), kafka::share_offsets_request({group})));
    if (response.groups.size() != 1)
        return base::internal("the coordinator's response lacks the group");
    RETURN_IF_ERROR(check_error(response.groups.front(),
                                "can't read the start offsets of group '" + group + "'"));
    return kafka::share_offsets(response.groups.front());
}

base::Status alter_share_offsets(KafkaClient& client, const std::string& group,
                                 const TopicOffsets& offsets) {
    kafka::AlterShareGroupOffsetsRequest request;
    request.group_id = group;
    for (const auto& [partition, offset] : offsets) {
        if (request.topics.empty() || request.topics.back().topic_name != partition.first)
            request.topics.emplace_back().topic_name = partition.first;
        request.topics.back().partitions.push_back({partition.second, offset});
    }
    ASSIGN_OR_RETURN(Connection* const coordinator, client.coordinator(group));
    if (!coordinator->serves(request.api.key)) return share_groups_disabled();
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::AlterShareGroupOffsetsResponse>(coordinator, request));
    if (response.error_code == kafka::ErrorCode::unsupported_version)
        return share_groups_disabled();
    const std::string context = "can't reset the start offsets of group '" + group + "'";
    RETURN_IF_ERROR(check_group_change(response.error_code, response.error_message, context));
    for (const auto& topic : response.responses)
        for (const auto& p : topic.partitions)
            RETURN_IF_ERROR(check_group_change(
                p.error_code, p.error_message,
                context + " in " + partition_text({topic.topic_name, p.partition_index})));
    return base::ok();
}

base::Status delete_share_offsets(KafkaClient& client, const std::string& group,
                                  const std::string& topic) {
    const kafka::DeleteShareGroupOffsetsRequest request{.group_id = group, .topics = {{topic}}};
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::DeleteShareGroupOffsetsResponse>(
                                              client.coordinator(group), request));
    const std::string context =
        "can't delete the offsets of group '" + group + "' in '" + topic + "'";
    RETURN_IF_ERROR(check_group_change(response.error_code, response.error_message, context));
    for (const auto& result : response.responses) {
        // Here it means that the group has no state for the topic, which no retry changes.
        if (result.error_code == kafka::ErrorCode::unknown_topic_or_partition)
            return base::not_found(
                absl::StrCat("group '", group, "' has no offsets in '", topic, "'"));
        RETURN_IF_ERROR(check_error(result, context));
    }
    return base::ok();
}

base::Status share_groups_disabled() {
    return base::precondition(
        "this cluster doesn't serve share groups\nOnce all its nodes support them: moldau cluster "
        "features upgrade");
}

}  // namespace cli
