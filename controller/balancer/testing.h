#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/config/balancer_options.h"
#include "common/metadata/features.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/reassignments.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace balancer {

/// A cluster at the newest metadata.version, changed by the controller's real decisions.
class TestCluster : public controller::TestCluster {
  public:
    explicit TestCluster(int brokers, std::vector<std::string> racks = {})
        : controller::TestCluster(brokers, std::move(racks)) {
        const int16_t level = metadata::founding_levels({}).at(metadata::kMetadataVersion);
        replay({metadata::feature_record(metadata::kMetadataVersion, level)});
        configure(-1, config::balancer_enable, "true");
    }

    /// Broker -1: all brokers.
    void configure(int broker, const std::string& option, const std::optional<std::string>& value) {
        replay({metadata::broker_config_record(base::BrokerId{broker}, option, value)});
    }

    /// Registers and unfences a broker, as after a clean stop.
    void start(int id, const std::string& rack = {}) {
        controller::Registration registration;
        metadata::Broker& broker = registration.broker;
        broker.id = base::BrokerId{id};
        broker.incarnation = next_id();
        broker.features = metadata::supported_features();
        if (!rack.empty()) broker.rack = rack;
        if (const auto* old = image()->broker(broker.id)) registration.previous_epoch = old->epoch;
        const int64_t epoch = commit(*controller::register_broker(
            state(), registration, image()->position().index + 1, false));
        commit(*controller::beat(state(), broker.id, epoch));
    }

    void stop(int id) {
        const base::BrokerId broker{id};
        commit(*controller::fence_broker(state(), broker, image()->broker(broker)->epoch));
    }

    kafka::ErrorCode create(const std::string& name, int32_t partitions, int16_t replicas) {
        kafka::CreateTopicsRequest request;
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = partitions;
        topic.replication_factor = replicas;
        const auto ids = next_ids(1);
        return commit(controller::create_topics(state(), request, ids, image()->partition_count()))
            .topics.front()
            .error_code;
    }

    /// As an operator. Without `replicas`, cancels the reassignment.
    kafka::ErrorCode reassign(const std::string& topic, int32_t partition,
                              std::optional<std::vector<int32_t>> replicas) {
        kafka::AlterPartitionReassignmentsRequest request;
        request.topics.push_back({topic, {{partition, std::move(replicas)}}});
        return commit(controller::alter_reassignments(state(), request))
            .responses.front()
            .partitions.front()
            .error_code;
    }

    /// The partition once `change` is decided. Replays nothing.
    metadata::Partition decided(const metadata::Topic& topic, const metadata::Partition& p,
                                controller::Change change) const {
        return controller::decide(p, std::move(change), topic, controller::TopicRules(state()),
                                  [this](base::BrokerId id) { return image()->active(id); });
    }
};

}  // namespace balancer
