#pragma once
#include <algorithm>
#include <string>

#include "common/config/view.h"
#include "common/kafka/messages/create_topics.h"
#include "common/metadata/image.h"
#include "common/metadata/internal_topics.h"

namespace broker {

/// The request to create an internal topic. Unless the replication factor is set explicitly, it is
/// capped at the number of brokers.
inline kafka::CreateTopicsRequest::CreatableTopic internal_topic(
    const metadata::TopicPolicy& policy, const metadata::Image& image,
    const config::ConfigView& view) {
    kafka::CreateTopicsRequest::CreatableTopic topic;
    topic.name = policy.name;
    topic.num_partitions = policy.partitions_option.empty()
                               ? 1
                               : static_cast<int32_t>(view.broker_int(policy.partitions_option));
    int64_t replicas = view.broker_int(policy.replication_factor_option);
    if (!view.broker_set(policy.replication_factor_option)) {
        const auto brokers = static_cast<int64_t>(image.brokers().size());
        replicas = std::min(replicas, std::max<int64_t>(brokers, 1));
    }
    topic.replication_factor = static_cast<int16_t>(replicas);
    for (const auto& [name, value, option] : policy.configs)
        topic.configs.push_back({std::string(name), option.empty()
                                                        ? std::string(value)
                                                        : std::to_string(view.broker_int(option))});
    return topic;
}

}  // namespace broker
