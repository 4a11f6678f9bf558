// A streams group as administrators and interactive queries see it.
#include <algorithm>

#include "services/groups/streams/group.h"

namespace groups::streams {

namespace {

Group::Described::Assignment described_tasks(const PartitionSet& tasks) {
    return {by_subtopology<kafka::StreamsTaskIds>(tasks, Role::active),
            by_subtopology<kafka::StreamsTaskIds>(tasks, Role::standby),
            by_subtopology<kafka::StreamsTaskIds>(tasks, Role::warmup)};
}

/// Returns a positive number.
int32_t epoch_of(const std::vector<Group::Response::EndpointToPartitions>& endpoints) {
    uint64_t hash = 0;
    for (const auto& [endpoint, active, standby] : endpoints) {
        hash = mix_hash(mix_hash(hash, hash_of(endpoint.host)), endpoint.port);
        for (const auto* topics : {&active, &standby}) {
            hash = mix_hash(hash, topics->size());
            for (const auto& [topic, partitions] : *topics) {
                hash = mix_hash(hash, hash_of(topic));
                for (const int32_t partition : partitions)
                    hash = mix_hash(hash, static_cast<uint64_t>(partition));
            }
        }
    }
    return static_cast<int32_t>(hash % INT32_MAX) + 1;
}

}  // namespace

const Group::Endpoints& Group::endpoints() {
    if (endpoints_.revision == revision()) return endpoints_;
    endpoints_ = {.revision = revision()};
    for (const auto& [member_id, member] : members())
        if (const auto& details = member.metadata.streams; details && details->endpoint) {
            const PartitionSet& tasks = member.current.assigned.partitions;
            endpoints_.list.push_back({*details->endpoint, partitions_of(tasks, Role::active),
                                       partitions_of(tasks, Role::standby)});
        }
    if (!endpoints_.list.empty()) endpoints_.epoch = epoch_of(endpoints_.list);
    return endpoints_;
}

/// A task reads the partition with its number of each of its topics that has one.
std::vector<Group::Response::TopicPartition> Group::partitions_of(const PartitionSet& tasks,
                                                                  Role role) const {
    std::vector<Response::TopicPartition> out;
    const auto& all = topology().subtopologies;
    for (const auto& entry : by_subtopology<kafka::StreamsTaskIds>(tasks, role)) {
        const auto subtopology = std::ranges::lower_bound(
            all, entry.subtopology_id, {}, &kafka::StreamsSubtopology::subtopology_id);
        if (subtopology == all.end()) continue;
        for (const std::string_view name : input_topics(*subtopology)) {
            const auto topic = cluster().topic(name);
            const auto end =
                std::ranges::lower_bound(entry.partitions, topic ? topic->partitions : 0);
            if (end != entry.partitions.begin())
                out.push_back({std::string(name), {entry.partitions.begin(), end}});
        }
    }
    return out;
}

Group::Described::Topology Group::described_topology() const {
    const PartitionCounts& counts = layout().partitions;
    const auto with_counts = [&](std::vector<kafka::StreamsTopicInfo> topics) {
        for (auto& topic : topics)
            if (const auto count = counts.find(topic.name); count != counts.end())
                topic.partitions = count->second;
        return topics;
    };
    std::vector<Described::Subtopology> subtopologies;
    for (const auto& one : topology().subtopologies)
        subtopologies.push_back({one.subtopology_id, one.source_topics, one.repartition_sink_topics,
                                 with_counts(one.state_changelog_topics),
                                 with_counts(one.repartition_source_topics)});
    return {topology().epoch, std::move(subtopologies)};
}

Group::Described::DescribedGroup Group::describe() const {
    Described::DescribedGroup group{.group_id = id(),
                                    .group_state = std::string(state_name()),
                                    .group_epoch = epoch(),
                                    .assignment_epoch = assignment_epoch(),
                                    .topology = described_topology(),
                                    .assignor_name = "sticky"};
    for (const auto& [member_id, member] : members()) {
        const auto& m = member.metadata;
        auto details = m.streams.value_or(consumer::MemberMetadata::Streams{});
        const auto reported = progress_.find(member_id);
        Progress progress = reported == progress_.end() ? Progress{} : reported->second;
        group.members.push_back({.member_id = member_id,
                                 .member_epoch = member.current.epoch,
                                 .instance_id = m.instance_id,
                                 .rack_id = m.rack_id,
                                 .client_id = m.client_id,
                                 .client_host = m.client_host,
                                 .topology_epoch = details.topology_epoch,
                                 .process_id = std::move(details.process_id),
                                 .user_endpoint = std::move(details.endpoint),
                                 .client_tags = std::move(details.client_tags),
                                 .task_offsets = std::move(progress.offsets),
                                 .task_end_offsets = std::move(progress.end_offsets),
                                 .assignment = described_tasks(member.current.assigned.partitions),
                                 .target_assignment = described_tasks(member.target.partitions)});
    }
    return group;
}

}  // namespace groups::streams
