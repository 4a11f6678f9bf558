#include "services/groups/cluster.h"

namespace groups {

namespace {

class EmptyCluster final : public Cluster {
  public:
    int64_t version() const override { return 0; }
    uint64_t topic_set_hash() const override { return 0; }
    std::optional<TopicInfo> topic(std::string_view) const override { return std::nullopt; }
    std::optional<TopicInfo> topic(const base::TopicId&) const override { return std::nullopt; }
    std::vector<std::string_view> topic_names(std::string_view, size_t) const override {
        return {};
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
    config::ConsumerGroupSettings consumer_;
    config::ShareGroupSettings share_;
    config::StreamsGroupSettings streams_;
};

}  // namespace

kafka::DescribedAssignment described(const PartitionSet& partitions, const Cluster& cluster) {
    kafka::DescribedAssignment assignment;
    for (auto& entry : by_topic<kafka::DescribedTopicPartitions>(partitions))
        if (const auto topic = cluster.topic(entry.topic_id)) {
            entry.topic_name = topic->name;
            assignment.topic_partitions.push_back(std::move(entry));
        }
    return assignment;
}

const Cluster& empty_cluster() {
    static const EmptyCluster cluster;
    return cluster;
}

}  // namespace groups
