#include "broker/audit/topic.h"

#include <algorithm>
#include <limits>
#include <map>
#include <string>

#include "broker/audit/event.h"
#include "common/config/view.h"
#include "common/metadata/internal_topics.h"

namespace broker::audit {

namespace {

constexpr int8_t kTopicConfigResource = 2;

/// Includes every config that affects whether records are accepted and retained, so that changes of
/// the cluster-wide defaults can't affect the topic.
std::map<std::string, std::string> required_configs(const config::ConfigView& view) {
    constexpr int64_t segments = 16;  // retention deletes whole segments
    const int64_t retention_bytes = view.broker_int("audit.retention.bytes");
    const int64_t segment_bytes = std::min<int64_t>(retention_bytes / segments, 1 << 30);
    const std::string any_time = std::to_string(std::numeric_limits<int64_t>::max());
    return {{"cleanup.policy", "delete"},
            {"compression.type", "producer"},
            {"max.message.bytes", "1048588"},
            {"message.timestamp.after.max.ms", any_time},
            {"message.timestamp.before.max.ms", any_time},
            {"message.timestamp.type", "CreateTime"},
            {"retention.bytes", std::to_string(retention_bytes)},
            {"retention.ms", std::to_string(view.broker_int("audit.retention.ms"))},
            {"segment.bytes", std::to_string(segment_bytes)},
            {"segment.ms", "604800000"},
            {"unclean.leader.election.enable", "false"},
            {"write.caching", "false"}};
}

template <class Resource>
std::optional<kafka::Error> fixed_if_audit_topic(const Resource& resource) {
    if (resource.resource_type != kTopicConfigResource ||
        resource.resource_name != metadata::audit_topic)
        return std::nullopt;
    return kafka::Error{kafka::ErrorCode::policy_violation,
                        "clients can't change the configs of the audit topic: set "
                        "audit.retention.ms or audit.retention.bytes on the brokers instead"};
}

}  // namespace

bool enabled(const Settings& settings) {
    const auto empty = metadata::Image::empty();
    const std::string value = config::ConfigView(*empty, settings.id, settings.static_configs)
                                  .broker_string("audit.enable");
    return value == "auto" ? settings.authorizer.has_value() : value == "true";
}

kafka::CreateTopicsRequest create_topic_request(const Settings& settings,
                                                const metadata::Image& image) {
    const config::ConfigView view(image, settings.id, settings.static_configs);
    kafka::CreateTopicsRequest request;
    request.timeout_ms = 5'000;
    auto& topic = request.topics.emplace_back();
    topic.name = metadata::audit_topic;
    topic.num_partitions = kCategories;
    // The controller adds replicas as brokers join.
    topic.replication_factor = static_cast<int16_t>(std::min<int64_t>(
        view.broker_int(metadata::topic_policy(metadata::audit_topic).replication_factor_option),
        std::ssize(image.brokers())));
    for (const auto& [name, value] : required_configs(view)) topic.configs.push_back({name, value});
    return request;
}

std::optional<kafka::IncrementalAlterConfigsRequest> update_configs_request(
    const Settings& settings, const metadata::Image& image) {
    const auto& current = image.topic_configs(metadata::audit_topic);
    kafka::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = kTopicConfigResource;
    resource.resource_name = metadata::audit_topic;
    for (const auto& [name, value] :
         required_configs({image, settings.id, settings.static_configs}))
        if (const auto found = current.find(name); found == current.end() || found->second != value)
            resource.configs.push_back({.name = name, .value = value});
    if (resource.configs.empty()) return std::nullopt;
    return request;
}

std::optional<kafka::Error> why_configs_fixed(
    const kafka::AlterConfigsRequest::AlterConfigsResource& resource) {
    return fixed_if_audit_topic(resource);
}

std::optional<kafka::Error> why_configs_fixed(
    const kafka::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
    // Reassignment tools set and remove these on every topic that they move.
    const bool only_throttles = std::ranges::all_of(resource.configs, [](const auto& config) {
        return config.name.ends_with(".replication.throttled.replicas");
    });
    return only_throttles ? std::nullopt : fixed_if_audit_topic(resource);
}

}  // namespace broker::audit
