#pragma once
#include <cstdint>
#include <map>
#include <optional>

#include "broker/settings.h"
#include "broker/shard/local.h"
#include "common/metadata/group_settings.h"
#include "services/groups/cluster.h"

namespace broker {

/// A shard's newest metadata image, as its group coordinators see it. Used on that shard only.
class ImageCluster final : public groups::Cluster {
  public:
    /// Both must outlive it.
    ImageCluster(const Local& local, const Settings& settings)
        : image_(local.newest), settings_(settings.id, settings.static_configs) {}

    int64_t version() const override { return image_->position().index; }
    uint64_t topic_set_hash() const override;
    std::optional<groups::TopicInfo> topic(std::string_view name) const override;
    std::optional<groups::TopicInfo> topic(const base::TopicId&) const override;
    std::optional<groups::TopicInfo> deleted_topic(const base::TopicId&) const override;
    std::vector<std::string_view> topic_names(std::string_view after, size_t max) const override;
    const config::ConsumerGroupSettings& consumer_settings(std::string_view group) const override {
        return settings_.consumer(image_, group);
    }
    const config::ShareGroupSettings& share_settings(std::string_view group) const override {
        return settings_.share(image_, group);
    }
    const config::StreamsGroupSettings& streams_settings(std::string_view group) const override {
        return settings_.streams(image_, group);
    }
    std::optional<int64_t> offsets_retention_ms() const override;
    base::RetentionPause retention_pause() const override;

  private:
    /// Hashes that are computed at most once for each image, when they are first needed.
    struct Hashes {
        int64_t version = -1;
        std::optional<uint64_t> topic_set;
        std::map<base::TopicId, uint64_t> racks;
    };

    Hashes& hashes() const;
    std::optional<groups::TopicInfo> info(const metadata::Topic*) const;

    const metadata::ImagePtr& image_;
    mutable metadata::GroupSettings settings_;
    mutable Hashes hashes_;
};

}  // namespace broker
