#pragma once
#include <map>
#include <string>

#include "services/groups/cluster.h"

namespace groups {

/// A cluster for tests and simulations.
class FakeCluster final : public Cluster {
  public:
    /// Creates the topic with a new id, or changes it.
    base::TopicId set_topic(const std::string& name, int32_t partitions, uint64_t racks_hash = 0) {
        const auto [it, created] = topics_.try_emplace(name);
        if (created) it->second.id = {.hi = 1, .lo = ++topic_changes_};
        it->second = {it->second.id, it->first, partitions, racks_hash};
        ++version_;
        return it->second.id;
    }
    void delete_topic(const std::string& name) {
        topic_changes_ += topics_.erase(name);
        ++version_;
    }
    /// Deletes the topic so that it can be undeleted.
    void keep_deleted(const std::string& name) {
        TopicInfo info = topics_.at(name);
        info.name = "deleted";
        deleted_[info.id] = info;
        delete_topic(name);
    }
    void erase(const base::TopicId& id) {
        deleted_.erase(id);
        ++version_;
    }
    void undelete(const base::TopicId& id, const std::string& name) {
        set_topic(name, deleted_.at(id).partitions);
        topics_.at(name).id = id;
        erase(id);
    }
    /// The settings of all groups. Call again for each change.
    config::ConsumerGroupSettings& change_consumer_settings() {
        ++version_;
        return consumer_;
    }
    config::ShareGroupSettings& change_share_settings() {
        ++version_;
        return share_;
    }
    config::StreamsGroupSettings& change_streams_settings() {
        ++version_;
        return streams_;
    }
    const std::map<std::string, TopicInfo, std::less<>>& topics() const { return topics_; }

    base::RetentionPause pause;

    base::RetentionPause retention_pause() const override { return pause; }
    int64_t version() const override { return version_; }
    uint64_t topic_set_hash() const override { return topic_changes_; }
    std::optional<TopicInfo> topic(std::string_view name) const override {
        const auto it = topics_.find(name);
        return it == topics_.end() ? std::nullopt : std::optional(it->second);
    }
    std::optional<TopicInfo> topic(const base::TopicId& id) const override {
        for (const auto& [name, info] : topics_)
            if (info.id == id) return info;
        return std::nullopt;
    }
    std::optional<TopicInfo> deleted_topic(const base::TopicId& id) const override {
        const auto it = deleted_.find(id);
        return it == deleted_.end() ? std::nullopt : std::optional(it->second);
    }
    std::vector<std::string_view> topic_names(std::string_view after, size_t max) const override {
        std::vector<std::string_view> names;
        for (auto it = topics_.upper_bound(after); it != topics_.end() && names.size() < max; ++it)
            names.emplace_back(it->first);
        return names;
    }
    const config::ConsumerGroupSettings& consumer_settings(std::string_view) const override {
        return consumer_;
    }
    const config::ShareGroupSettings& share_settings(std::string_view) const override {
        return share_;
    }
    const config::StreamsGroupSettings& streams_settings(std::string_view) const override {
        return streams_;
    }

  private:
    std::map<std::string, TopicInfo, std::less<>> topics_;
    std::map<base::TopicId, TopicInfo> deleted_;
    config::ConsumerGroupSettings consumer_;
    config::ShareGroupSettings share_;
    config::StreamsGroupSettings streams_;
    int64_t version_ = 0;
    uint64_t topic_changes_ = 0;
};

}  // namespace groups
