#include "services/link/applied_topics.h"

#include <optional>
#include <string>
#include <utility>

namespace links {

namespace {

std::optional<std::string> own_config(const metadata::Topic& topic, const std::string& name) {
    const auto found = topic.configs->find(name);
    return found == topic.configs->end() ? std::nullopt : std::optional(found->second);
}

void add_creation(const metadata::Topic& topic, kafka::CreateTopicsRequest& to) {
    auto& row = to.topics.emplace_back();
    row.name = topic.name;
    row.num_partitions = static_cast<int32_t>(topic.partitions.size());
    row.replication_factor = static_cast<int16_t>(topic.partitions.front()->replicas.size());
    for (const auto& [name, value] : *topic.configs) row.configs.push_back({name, value});
}

void add_altered_configs(const metadata::Topic& before, const metadata::Topic& after,
                         const std::vector<kafka::ConfigValue>& requested,
                         kafka::IncrementalAlterConfigsRequest& to) {
    constexpr int8_t topic_resource = 2, set_operation = 0, delete_operation = 1;
    kafka::IncrementalAlterConfigsRequest::AlterConfigsResource resource;
    resource.resource_type = topic_resource;
    resource.resource_name = after.name;
    for (const auto& config : requested)
        if (const auto value = own_config(after, config.name);
            value != own_config(before, config.name))
            resource.configs.push_back(
                {config.name, value ? set_operation : delete_operation, value});
    if (!resource.configs.empty()) to.resources.push_back(std::move(resource));
}

}  // namespace

AppliedTopics applied_topics(const metadata::Image& before, const metadata::Image& after,
                             const metadata::Link& link,
                             const std::vector<kafka::SyncLinkRequest::Topic>& requested) {
    AppliedTopics out;
    for (const auto& wanted : requested) {
        const auto topic = after.topic(wanted.name);
        if (!topic || !metadata::belongs_to(*topic, link)) continue;
        const auto old = before.topic(topic->id);
        if (!old) {
            add_creation(*topic, out.created);
            continue;
        }
        if (topic->partitions.size() > old->partitions.size())
            out.grown.topics.push_back({.name = topic->name,
                                        .count = static_cast<int32_t>(topic->partitions.size()),
                                        .assignments = std::nullopt});
        add_altered_configs(*old, *topic, wanted.configs, out.altered);
    }
    return out;
}

}  // namespace links
