#include "common/metadata/internal_topics.h"

#include "common/metadata/image.h"

namespace metadata {

const TopicPolicy& topic_policy(const Topic& topic) {
    return is_registry_topic(topic) ? registry_topic : topic_policy(topic.name);
}

const TopicPolicy& topic_policy(const Image& image, std::string_view name) {
    const auto topic = image.topic(name);
    return topic ? topic_policy(*topic) : topic_policy(name);
}

bool has_registry_marker(const config::Configs& configs) {
    const auto marker = configs.find(registry_marker);
    return marker != configs.end() && marker->second == "true";
}

bool is_registry_topic(const Topic& topic) { return has_registry_marker(*topic.configs); }

}  // namespace metadata
