#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/retention_pause.h"
#include "common/config/group_settings.h"
#include "common/kafka/messages/group_common.h"
#include "services/groups/partition_set.h"

namespace groups {

struct TopicInfo {
    base::TopicId id;
    std::string_view name;  // valid during the current event
    int32_t partitions = 0;
    uint64_t racks_hash = 0;  // of the racks of each partition's replicas
};

/// The metadata that groups with server-side assignment depend on. It does not change during an
/// event. Groups are not notified: they compare version() when a member heartbeats.
class Cluster {
  public:
    virtual ~Cluster() = default;

    /// Not negative. Changes whenever the result of another method may have changed.
    virtual int64_t version() const = 0;
    /// Changes when a topic is created or deleted.
    virtual uint64_t topic_set_hash() const = 0;

    virtual std::optional<TopicInfo> topic(std::string_view name) const = 0;
    virtual std::optional<TopicInfo> topic(const base::TopicId&) const = 0;
    /// A topic that can still be undeleted.
    virtual std::optional<TopicInfo> deleted_topic(const base::TopicId&) const {
        return std::nullopt;
    }
    /// The first `max` names that are greater than `after`, ascending.
    virtual std::vector<std::string_view> topic_names(std::string_view after, size_t max) const = 0;

    /// Valid during the current event.
    virtual const config::ConsumerGroupSettings& consumer_settings(
        std::string_view group) const = 0;
    virtual const config::ShareGroupSettings& share_settings(std::string_view group) const = 0;
    virtual const config::StreamsGroupSettings& streams_settings(std::string_view group) const = 0;
    /// offsets.retention.minutes, if the cluster has one value in place of each broker's own.
    virtual std::optional<int64_t> offsets_retention_ms() const { return std::nullopt; }
    virtual base::RetentionPause retention_pause() const { return {}; }

    std::optional<TopicInfo> live_or_deleted_topic(const base::TopicId& id) const {
        const auto live = topic(id);
        return live ? live : deleted_topic(id);
    }
};

/// A cluster without topics, with the default settings.
const Cluster& empty_cluster();

/// The partitions with the names of their topics. Those of deleted topics are left out.
kafka::DescribedAssignment described(const PartitionSet&, const Cluster&);

/// Mixes a value into a hash. The result is stored in the log, so it must not depend on the build.
inline uint64_t mix_hash(uint64_t hash, uint64_t value) {
    hash = (hash ^ value) * 0x9e3779b97f4a7c15 + 1;
    return hash ^ (hash >> 29);
}

inline uint64_t hash_of(std::string_view text) {
    uint64_t hash = 0;
    for (const char c : text) hash = mix_hash(hash, static_cast<unsigned char>(c));
    return hash;
}

/// A hash of the ids, partition counts and racks of those topics that exist; 0 if none does. A
/// group's epoch rises when it changes. `names` must be ascending.
template <class Names>
int64_t metadata_hash(const Cluster& cluster, const Names& names) {
    uint64_t hash = 0;
    for (const auto& name : names)
        if (const auto topic = cluster.topic(name))
            for (const uint64_t value : {topic->id.hi, topic->id.lo, topic->racks_hash,
                                         static_cast<uint64_t>(topic->partitions)})
                hash = mix_hash(hash, value);
    return static_cast<int64_t>(hash);
}

}  // namespace groups
