#include "broker/console/topic_admin.h"

#include <map>

#include "broker/console/changes.h"
#include "broker/handlers/config_resources.h"
#include "common/kafka/messages/create_partitions.h"
#include "common/kafka/messages/create_topics.h"
#include "common/kafka/messages/incremental_alter_configs.h"

namespace broker::console {

namespace {

using PostedConfigs = std::map<std::string, std::optional<std::string>>;

base::Result<PostedConfigs> posted_configs(const Body& body) {
    PostedConfigs configs;
    const auto field = body.json().find("configs");
    if (field == body.json().end()) return configs;
    if (!field->is_object()) return base::invalid("configs must be an object");
    for (const auto& option : field->items()) {
        const auto& value = option.value();
        if (value.is_string()) configs[option.key()] = value.get<std::string>();
        else if (value.is_null()) configs[option.key()] = std::nullopt;
        else return base::invalid("the value of " + option.key() + " must be a string or null");
    }
    return configs;
}

base::Result<kafka::CreateTopicsRequest> create_topic_request(const Body& body) {
    constexpr int64_t cluster_default = -1;
    kafka::CreateTopicsRequest request;
    request.timeout_ms = kChangeTimeoutMs;
    auto& topic = request.topics.emplace_back();
    ASSIGN_OR_RETURN(topic.name, body.text("topic"));
    ASSIGN_OR_RETURN(const auto partitions, body.integer("partitions", 1, INT32_MAX));
    ASSIGN_OR_RETURN(const auto replicas, body.integer("replicas", 1, INT16_MAX));
    ASSIGN_OR_RETURN(const auto configs, posted_configs(body));
    topic.num_partitions = static_cast<int32_t>(partitions.value_or(cluster_default));
    topic.replication_factor = static_cast<int16_t>(replicas.value_or(cluster_default));
    for (const auto& [name, value] : configs)
        if (value) topic.configs.push_back({name, value});
    return request;
}

base::Result<kafka::IncrementalAlterConfigsRequest> configure_topic_request(const Body& body) {
    constexpr int8_t set = 0, remove = 1;
    kafka::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = handlers::resource::topic;
    ASSIGN_OR_RETURN(resource.resource_name, body.text("topic"));
    ASSIGN_OR_RETURN(const auto configs, posted_configs(body));
    if (configs.empty()) return base::invalid("configs names no option");
    for (const auto& [name, value] : configs)
        resource.configs.push_back({name, value ? set : remove, value});
    return request;
}

base::Result<kafka::CreatePartitionsRequest> add_partitions_request(const Body& body) {
    kafka::CreatePartitionsRequest request;
    request.timeout_ms = kChangeTimeoutMs;
    auto& topic = request.topics.emplace_back();
    ASSIGN_OR_RETURN(topic.name, body.text("topic"));
    ASSIGN_OR_RETURN(const auto count, body.integer("partitions", 1, INT32_MAX));
    if (!count) return base::invalid("partitions is missing");
    topic.count = static_cast<int32_t>(*count);
    topic.assignments.reset();
    return request;
}

}  // namespace

void create_topic(const Session& session, const std::string& posted, Reply reply) {
    submit_change<kafka::CreateTopicsResponse>(
        session, posted, create_topic_request,
        [](const auto& response) { return change_outcome(response.topics); }, std::move(reply));
}

void configure_topic(const Session& session, const std::string& posted, Reply reply) {
    submit_change<kafka::IncrementalAlterConfigsResponse>(
        session, posted, configure_topic_request,
        [](const auto& response) { return change_outcome(response.responses); }, std::move(reply));
}

void add_partitions(const Session& session, const std::string& posted, Reply reply) {
    submit_change<kafka::CreatePartitionsResponse>(
        session, posted, add_partitions_request,
        [](const auto& response) { return change_outcome(response.results); }, std::move(reply));
}

}  // namespace broker::console
