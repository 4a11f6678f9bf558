#pragma once
#include <string>
#include <utility>

#include "common/base/check.h"
#include "common/metadata/link_records.h"
#include "controller/decisions/testing.h"
#include "controller/decisions/topics.h"

namespace links {

/// The metadata of a cluster with the link "old".
class SyncFixture {
  protected:
    SyncFixture() { cluster.replay({metadata::link_record({.name = "old", .id = {7, 7}})}); }

    const metadata::Image& image() const { return *cluster.image(); }
    const metadata::Link& link() const { return *image().link("old"); }

    base::TopicId add_topic(const std::string& name, int32_t partitions,
                            const config::Configs& configs = {}) {
        kafka::CreateTopicsRequest request;
        request.topics = {{.name = name, .num_partitions = partitions, .replication_factor = 1}};
        for (const auto& [option, value] : configs)
            request.topics.front().configs.push_back({option, value});
        cluster.commit(controller::create_topics(cluster.state(), request, cluster.next_ids(1), 0));
        CHECK(image().topic(name) != nullptr);
        return image().topic(name)->id;
    }
    base::TopicId add_copy(const std::string& name, int32_t partitions, metadata::Copy copy = {},
                           const config::Configs& configs = {}) {
        const base::TopicId id = add_topic(name, partitions, configs);
        copy.link = link().name;
        copy.link_id = link().id;
        cluster.replay({metadata::copy_record(id, copy)});
        return id;
    }
    void fail_partition(const base::TopicId& topic, base::PartitionIndex index) {
        cluster.replay({metadata::copied_partition_record(
            topic, index, {.failure = {base::CopyFailure::diverged}})});
    }

    controller::TestCluster cluster{1};
};

}  // namespace links
