#pragma once
#include <algorithm>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace broker {

/// Points into the delta's base and into the image that follows it.
struct ChangedPartition {
    base::TopicPartition id;
    const metadata::Partition* before = nullptr;
    const metadata::Partition* after = nullptr;
};

/// The partitions that the delta changes, except those that it creates. `image` is its result.
inline std::vector<ChangedPartition> changed_partitions(const metadata::Image& image,
                                                        const metadata::Delta& delta) {
    std::vector<ChangedPartition> changed;
    for (const auto& [topic, change] : delta.topics())
        for (const auto index : change.partitions) {
            const base::TopicPartition id{topic, index};
            if (const auto* before = delta.base()->partition(id))
                changed.push_back({id, before, image.partition(id)});
        }
    return changed;
}

/// Whether the delta moves the leadership of a partition away from that broker.
inline bool loses_leadership(const metadata::Image& image, const metadata::Delta& delta,
                             base::BrokerId broker) {
    return std::ranges::any_of(changed_partitions(image, delta), [&](const auto& partition) {
        return partition.before->leader == broker && partition.after->leader != broker;
    });
}

}  // namespace broker
