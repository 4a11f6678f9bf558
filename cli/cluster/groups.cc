#include "cli/cluster/groups.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/delete_share_group_offsets.h"
#include "common/kafka/messages/offset_delete.h"

namespace cli {
namespace {

base::Result<kafka::ListGroupsResponse> list_groups_of(KafkaClient& client, int32_t broker) {
    // An unresponsive broker is soon fenced; the next attempt finds its groups on the others.
    constexpr std::chrono::seconds timeout{5};
    const Deadline deadline = client.deadline_within(timeout);
    ASSIGN_OR_RETURN(Connection * connection, client.broker(broker, deadline));
    return connection->call<kafka::ListGroupsResponse>(kafka::ListGroupsRequest{}, deadline);
}

/// Like failure(), for a change to a group; adds what to do about the usual errors.
base::Status check_group_change(kafka::ErrorCode code, const std::optional<std::string>& message,
                                const std::string& context) {
    using enum kafka::ErrorCode;
    if (code == none) return base::ok();
    base::Status error = failure(code, message, context);
    if (code == non_empty_group || code == group_subscribed_to_topic)
        return base::precondition(base::message(error) + "\nStop its consumers first.");
    // A group with members rejects a non-member's commit with these errors.
    if (code == unknown_member_id || code == illegal_generation)
        return base::precondition(base::message(error) +
                                  "\nIt has members: stop its consumers first.");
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
    auto found = run_operation<base::Result<kafka::GroupDescription>>(
        kafka_client::find_group, kafka_client::Coordinator{client.sender(*coordinator)}, group,
        kafka::group_types_to_try(coordinator->serves(kafka::ApiKey::consumer_group_describe),
                                  coordinator->serves(kafka::ApiKey::share_group_describe),
                                  coordinator->serves(kafka::ApiKey::streams_group_describe)));
    if (kafka_client::kafka_error(found.status()).code == kafka::ErrorCode::group_id_not_found)
        return base::not_found("there is no group '" + group + "'\nTo see all: moldau group list");
    RETURN_IF_ERROR(check_operation(found.status(), "group '" + group + "'"));
    return found;
}

base::Result<kafka_client::GroupOffsets> fetch_group_offsets(KafkaClient& client,
                                                             const std::string& group,
                                                             bool shared) {
    ASSIGN_OR_RETURN(Connection* const coordinator, client.coordinator(group));
    auto all = run_operation<kafka_client::OffsetsByGroup>(
        kafka_client::fetch_group_offsets, kafka_client::Coordinator{client.sender(*coordinator)},
        kafka_client::GroupOffsetsQuery{.groups = {group}, .share = shared});
    auto& offsets = all.at(group);
    const auto context = absl::StrCat("can't read the ", shared ? "start" : "committed",
                                      " offsets of group '", group, "'");
    const auto [code, message] = kafka_client::kafka_error(offsets.status());
    if (!message.empty()) return failure(code, message, context);
    RETURN_IF_ERROR(check_access(code, context, "DESCRIBE on this GROUP"));
    return std::move(offsets);
}

base::Status store_group_offsets(KafkaClient& client, const std::string& group, bool shared,
                                 const TopicOffsets& offsets) {
    ASSIGN_OR_RETURN(Connection* const coordinator, client.coordinator(group));
    if (shared && !coordinator->serves(kafka::ApiKey::alter_share_group_offsets))
        return share_groups_disabled();
    const auto stored = run_operation<base::Result<kafka_client::StoredOffsets>>(
        kafka_client::store_group_offsets, kafka_client::Coordinator{client.sender(*coordinator)},
        kafka_client::commit_request(group, offsets), shared);
    const auto context = absl::StrCat("can't reset the ", shared ? "start offsets" : "offset",
                                      " of group '", group, "'");
    const kafka::Error error = kafka_client::kafka_error(stored.status());
    if (error.code == kafka::ErrorCode::unsupported_version) return share_groups_disabled();
    RETURN_IF_ERROR(check_group_change(error.code, error.message, context));
    RETURN_IF_ERROR(stored.status());
    for (const auto& [partition, status] : *stored) {
        const auto [code, message] = kafka_client::kafka_error(status);
        RETURN_IF_ERROR(
            check_group_change(code, message, context + " in " + partition_text(partition)));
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
