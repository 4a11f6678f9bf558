#pragma once
#include <initializer_list>
#include <string>
#include <vector>

#include "common/base/check.h"
#include "common/metadata/records.h"
#include "common/metadata/snapshot.h"
#include "controller/decisions/brokers.h"
#include "controller/decisions/configs.h"
#include "controller/decisions/controller.h"
#include "controller/decisions/decision.h"
#include "controller/decisions/placement.h"

namespace controller {

inline constexpr base::BrokerId k0{0}, k1{1}, k2{2};
inline constexpr base::TopicId kTopic{1, 1};

/// A cluster for tests: brokers 0…n-1, active, and whatever was decided and replayed since.
class TestCluster {
  public:
    explicit TestCluster(int brokers, std::vector<std::string> racks = {}) {
        Records records{metadata::cluster_record("test")};
        for (int id = 0; id < brokers; ++id) {
            metadata::Broker b;
            b.id = base::BrokerId{id};
            b.epoch = 1;
            b.fenced = false;
            if (!racks.empty()) b.rack = racks[static_cast<size_t>(id) % racks.size()];
            records.push_back(metadata::broker_record(b));
        }
        replay(std::move(records));
    }

    void replay(Records records) {
        Entry entry{{image()->position().index + 1, 1}, std::move(records)};
        auto delta = controller_.replay({&entry, 1});
        CHECK(delta.ok()) << delta.status();
    }
    template <class Response>
    Response commit(Decision<Response> decision) {
        replay(std::move(decision.records));
        return std::move(decision.response);
    }

    const metadata::ImagePtr& image() const { return controller_.image(); }
    State state() const { return {*image(), static_configs, base::BrokerId{0}}; }
    base::TopicId next_id() { return {1, ++ids_}; }
    std::vector<base::TopicId> next_ids(size_t n) {
        std::vector<base::TopicId> out(n);
        for (auto& id : out) id = next_id();
        return out;
    }
    kafka::ErrorCode set_topic_config(const std::string& topic, const std::string& name,
                                      const std::string& value) {
        kafka::IncrementalAlterConfigsRequest request;
        auto& resource = request.resources.emplace_back();
        resource.resource_type = 2;
        resource.resource_name = topic;
        resource.configs.push_back({.name = name, .value = value});
        return commit(incremental_alter_configs(state(), request)).responses.at(0).error_code;
    }
    void fence(int id) {
        v1::Record r;
        r.mutable_broker_change()->set_broker_id(id);
        r.mutable_broker_change()->set_broker_epoch(1);
        r.mutable_broker_change()->set_fenced(true);
        replay({r});
    }

    config::Configs static_configs;

  private:
    Controller controller_{metadata::Image::empty()};
    uint64_t ids_ = 0;
};

/// The image as a node has it that got a snapshot; empty, which no check takes for the same, if the
/// snapshot can't be read.
inline metadata::ImagePtr through_a_snapshot(const metadata::Image& image) {
    Records records;
    metadata::for_each_record(image, [&](const v1::Record& r) { records.push_back(r); });
    auto again = metadata::image_of(records, image.position());
    return again.ok() ? *again : metadata::Image::empty();
}

/// Places a single topic.
inline auto place(const metadata::Image& image, size_t partitions, size_t replicas,
                  uint64_t start) {
    return Placement(image).place(partitions, replicas, start);
}

/// The heartbeat of a broker that has seen all and wants to serve.
inline auto beat(const State& state, base::BrokerId id, int64_t epoch) {
    return heartbeat(
        state, {.broker = id, .epoch = epoch, .metadata_index = state.image.position().index}, {});
}

}  // namespace controller
