#include "broker/node/image_cluster.h"

#include "common/config/bucket_options.h"
#include "common/config/view.h"
#include "common/metadata/deleted_topic.h"

namespace broker {

namespace {

/// Does not depend on the order of the replicas, nor on which broker of a rack has one.
uint64_t racks_hash(const metadata::Image& image, const metadata::Topic& topic) {
    uint64_t hash = 0;
    for (const auto& partition : topic.partitions) {
        uint64_t sum = 0;
        for (const auto id : partition->replicas)
            if (const auto* broker = image.broker(id); broker != nullptr && broker->rack)
                sum += groups::hash_of(*broker->rack);
        hash = groups::mix_hash(hash, sum);
    }
    return hash;
}

}  // namespace

ImageCluster::Hashes& ImageCluster::hashes() const {
    if (hashes_.version != version()) hashes_ = {.version = version()};
    return hashes_;
}

uint64_t ImageCluster::topic_set_hash() const {
    auto& cached = hashes().topic_set;
    if (cached) return *cached;
    uint64_t hash = 0;
    for (const auto& [name, topic] : image_->topics())
        hash = groups::mix_hash(groups::mix_hash(hash, topic->id.hi), topic->id.lo);
    return cached.emplace(hash);
}

std::optional<groups::TopicInfo> ImageCluster::info(const metadata::Topic* topic) const {
    if (topic == nullptr) return std::nullopt;
    const auto [racks, is_new] = hashes().racks.try_emplace(topic->id);
    if (is_new) racks->second = racks_hash(*image_, *topic);
    return groups::TopicInfo{topic->id, topic->name, static_cast<int32_t>(topic->partitions.size()),
                             racks->second};
}

std::optional<groups::TopicInfo> ImageCluster::topic(std::string_view name) const {
    return info(image_->topic(name).get());
}

std::optional<groups::TopicInfo> ImageCluster::topic(const base::TopicId& id) const {
    return info(image_->topic(id).get());
}

std::optional<groups::TopicInfo> ImageCluster::deleted_topic(const base::TopicId& id) const {
    const auto* deleted = image_->deleted_topic(id);
    return info(deleted ? deleted->topic.get() : nullptr);
}

std::vector<std::string_view> ImageCluster::topic_names(std::string_view after, size_t max) const {
    const auto& topics = image_->topics();
    std::vector<std::string_view> names;
    for (auto it = topics.lower_bound(after); it != topics.end() && names.size() < max; ++it)
        if (it->key != after) names.emplace_back(it->key);
    return names;
}

std::optional<int64_t> ImageCluster::offsets_retention_ms() const {
    const auto* shared = image_->shared_configs();
    if (shared == nullptr) return std::nullopt;
    return config::ConfigView(shared->files).broker_int("offsets.retention.minutes") * 60'000;
}

base::RetentionPause ImageCluster::retention_pause() const {
    const config::Configs no_file;
    return config::retention_pause(config::ConfigView(*image_, metadata::kNoBroker, no_file));
}

}  // namespace broker
