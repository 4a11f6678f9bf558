#include "cli/cluster/topics.h"

#include <utility>

#include "absl/strings/numbers.h"
#include "cli/cluster/describe.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/delete_records.h"
#include "common/kafka/messages/delete_topics.h"
#include "common/security/rights/acl.h"

namespace cli {
namespace {

/// Removes from `pending` the partitions that succeed or fail permanently.
base::Status delete_records_at(KafkaClient& client, int32_t leader, const TopicOffsets& before,
                               const std::vector<TopicPartition>& partitions,
                               std::set<TopicPartition>& pending, PartitionErrors& errors) {
    kafka::DeleteRecordsRequest request;
    request.timeout_ms = client.request_timeout_ms();
    for (const TopicPartition& partition : partitions) {
        if (request.topics.empty() || request.topics.back().name != partition.first)
            request.topics.push_back({partition.first, {}});
        request.topics.back().partitions.push_back({partition.second, before.at(partition)});
    }
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::DeleteRecordsResponse>(client.broker(leader), request));
    for (const auto& topic : response.topics)
        for (const auto& p : topic.partitions) {
            const TopicPartition partition{topic.name, p.partition_index};
            if (p.error_code == kafka::ErrorCode::none) errors.erase(partition);
            else errors[partition] = kafka::name(p.error_code);
            if (!kafka::retriable(p.error_code)) pending.erase(partition);
        }
    return base::ok();
}

}  // namespace

base::Result<Creation> create_topic(KafkaClient& client, const NewTopic& topic, bool if_not_exists,
                                    bool validate_only) {
    kafka::CreateTopicsRequest request;
    request.validate_only = validate_only;
    auto& entry = request.topics.emplace_back();
    entry.name = topic.name;
    entry.num_partitions = topic.partitions;
    entry.replication_factor = topic.replication_factor;
    for (const auto& [key, value] : topic.configs) {
        auto& config = entry.configs.emplace_back();
        config.name = key;
        config.value = value;
    }
    bool in_doubt = false;  // whether an earlier attempt may have taken effect
    return client.retry([&]() -> base::Result<Creation> {
        ASSIGN_OR_RETURN(Connection* const controller, client.controller());
        request.timeout_ms = client.request_timeout_ms();
        const bool was_in_doubt = std::exchange(in_doubt, true);
        ASSIGN_OR_RETURN(const auto response,
                         client.call<kafka::CreateTopicsResponse>(controller, request));
        for (const auto& result : response.topics) {
            const bool exists = result.error_code == kafka::ErrorCode::topic_already_exists;
            in_doubt = was_in_doubt || result.error_code == kafka::ErrorCode::request_timed_out ||
                       result.error_code == kafka::ErrorCode::not_controller;
            if (exists && was_in_doubt) return Creation::in_doubt;
            if (exists && if_not_exists) return Creation::existed;
            RETURN_IF_ERROR(check_error(result, "can't create the topic '" + topic.name + "'"));
        }
        return Creation::created;
    });
}

base::Status create_partitions(KafkaClient& client, const std::string& name, int32_t count,
                               bool validate_only) {
    kafka::CreatePartitionsRequest request;
    request.validate_only = validate_only;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.count = count;
    topic.assignments.reset();
    request.timeout_ms = client.request_timeout_ms();
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::CreatePartitionsResponse>(client.controller(), request));
    for (const auto& result : response.results)
        RETURN_IF_ERROR(
            check_error(result, "can't change the number of partitions of '" + name + "'"));
    return base::ok();
}

base::Status check_topic_ready(KafkaClient& client, const std::string& name) {
    const base::Status status = client.topic(name).status();
    return absl::IsNotFound(status)
               ? absl::AbortedError("'" + name + "' is created, but not known everywhere yet")
               : status;
}

base::Result<int64_t> delete_topic(KafkaClient& client, const std::string& name,
                                   kafka::Disposal disposal) {
    kafka::DeleteTopicsRequest request;
    request.disposal = disposal;
    request.topic_names.push_back(name);
    request.timeout_ms = client.request_timeout_ms();
    constexpr kafka::Version by_name = 5;  // later versions also accept topic ids
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::DeleteTopicsResponse>(
                                              client.controller(), request, by_name));
    for (const auto& result : response.responses) {
        if (result.error_code == kafka::ErrorCode::none) continue;
        const base::Status error = failure(result.error_code, result.error_message,
                                           "can't delete the topic '" + name + "'");
        // The controller knows all topics, so a retry would change nothing.
        return result.error_code == kafka::ErrorCode::unknown_topic_or_partition
                   ? base::not_found(base::message(error))
                   : error;
    }
    return response.responses.empty() ? 0 : response.responses.front().kept_for_ms;
}

base::Result<int64_t> find_and_delete_topic(KafkaClient& client, const std::string& name,
                                            kafka::Disposal disposal) {
    RETURN_IF_ERROR(client.topic(name).status());
    auto kept_for_ms = client.retry([&] { return delete_topic(client, name, disposal); });
    // A retry at the next controller may find that the first attempt deleted the topic.
    if (absl::IsNotFound(kept_for_ms.status())) return 0;
    return kept_for_ms;
}

base::Result<PartitionErrors> delete_records(KafkaClient& client, const TopicOffsets& before) {
    std::set<TopicPartition> pending;
    for (const auto& [partition, offset] : before) pending.insert(partition);
    PartitionErrors errors;
    const auto request_to = [&](int32_t leader, const std::vector<TopicPartition>& led) {
        return delete_records_at(client, leader, before, led, pending, errors);
    };
    base::Status status = client.retry([&]() -> base::Status {
        ASSIGN_OR_RETURN(const auto failed, for_each_leader(client, pending, request_to));
        for (const auto& [partition, error] : failed) errors[partition] = error;
        return pending.empty() ? base::ok() : absl::AbortedError(errors_text(errors));
    });
    if (!status.ok() && errors.empty()) return status;
    return errors;
}

base::Result<TopicLimits> topic_limits(KafkaClient& client, const std::string& name) {
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    request.include_topic_authorized_operations = true;
    request.topics.emplace().emplace_back().name = name;
    ASSIGN_OR_RETURN(Connection * connection, client.any());
    ASSIGN_OR_RETURN(const auto metadata,
                     connection->call<kafka::MetadataResponse>(request, client.deadline()));
    if (metadata.topics.size() != 1)
        return base::internal("the broker did not answer for the topic '" + name + "'");
    const Topic& topic = metadata.topics.front();
    if (topic.error_code == kafka::ErrorCode::unknown_topic_or_partition) return TopicLimits{};
    RETURN_IF_ERROR(
        check_access(topic.error_code, "topic '" + name + "'", "DESCRIBE on this TOPIC"));
    TopicLimits out{.partitions = static_cast<int32_t>(topic.partitions.size())};
    const int32_t operations = topic.topic_authorized_operations;
    if (operations == INT32_MIN) return out;  // the broker doesn't report them
    const auto may = [operations](rights::Operation operation) {
        return (operations & (1 << static_cast<int>(operation))) != 0;
    };
    out.may_write = may(rights::Operation::write);
    out.may_delete = may(rights::Operation::remove);
    // Checked first, because a denied request would appear in the audit trail.
    if (!may(rights::Operation::describe_configs)) return out;
    const auto configs = describe_configs(
        *connection, ConfigOf::topic, {name},
        std::vector<std::string>{"max.message.bytes", "min.insync.replicas", "cleanup.policy"},
        client.deadline());
    for (const Config& config : configs.value_or(std::vector<Config>{})) {
        if (config.name == "cleanup.policy") out.only_compacted = config.value == "compact";
        else if (int64_t number = 0; absl::SimpleAtoi(config.value, &number))
            (config.name == "max.message.bytes" ? out.max_message_bytes : out.min_isr) = number;
    }
    return out;
}

}  // namespace cli
