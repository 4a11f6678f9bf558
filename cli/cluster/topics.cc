#include "cli/cluster/topics.h"

#include "kafka/messages/create_topics.h"
#include "kafka/messages/delete_topics.h"

namespace cli {

base::Status create_topic(KafkaClient& client, const NewTopic& topic, bool if_not_exists) {
    kafka::CreateTopicsRequest request;
    auto& wanted = request.topics.emplace_back();
    wanted.name = topic.name;
    wanted.num_partitions = topic.partitions;
    wanted.replication_factor = topic.replication_factor;
    for (const auto& [key, value] : topic.configs) {
        auto& config = wanted.configs.emplace_back();
        config.name = key;
        config.value = value;
    }
    request.timeout_ms = client.request_timeout_ms();
    ASSIGN_OR_RETURN(Connection * connection, client.controller());
    ASSIGN_OR_RETURN(const auto answer,
                     connection->call<kafka::CreateTopicsResponse>(request, client.deadline()));
    for (const auto& result : answer.topics) {
        if (result.error_code == kafka::ErrorCode::none) continue;
        if (result.error_code == kafka::ErrorCode::topic_already_exists && if_not_exists) continue;
        return failure(result.error_code, result.error_message,
                       "can't create the topic '" + topic.name + "'");
    }
    return base::ok();
}

base::Status look_for_new_topic(KafkaClient& client, const std::string& name) {
    const base::Status status = client.topic(name).status();
    return absl::IsNotFound(status)
               ? absl::AbortedError("'" + name + "' is created, but not known everywhere yet")
               : status;
}

base::Status delete_topic(KafkaClient& client, const std::string& name) {
    kafka::DeleteTopicsRequest request;
    request.topic_names.push_back(name);
    request.timeout_ms = client.request_timeout_ms();
    ASSIGN_OR_RETURN(Connection * connection, client.controller());
    constexpr kafka::Version by_name = 5;  // later versions go by id too
    ASSIGN_OR_RETURN(const auto answer, connection->call<kafka::DeleteTopicsResponse>(
                                            request, client.deadline(), by_name));
    for (const auto& result : answer.responses) {
        if (result.error_code == kafka::ErrorCode::none) continue;
        const base::Status why = failure(result.error_code, result.error_message,
                                         "can't delete the topic '" + name + "'");
        // The controller knows all topics: to ask again would change nothing.
        return result.error_code == kafka::ErrorCode::unknown_topic_or_partition
                   ? base::not_found(base::message(why))
                   : why;
    }
    return base::ok();
}

base::Status find_and_delete_topic(KafkaClient& client, const std::string& name) {
    RETURN_IF_ERROR(client.topic(name).status());
    const base::Status status = client.retry([&] { return delete_topic(client, name); });
    // A request that is sent again, to the next controller, finds done what it has done itself.
    return absl::IsNotFound(status) ? base::ok() : status;
}

}  // namespace cli
