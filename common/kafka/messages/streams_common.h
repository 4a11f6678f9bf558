// The parts that the messages of streams groups (KIP-1071) have in common.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

struct StreamsKeyValue {
    std::string key;
    std::string value;

    static void fields(auto& m, auto& f) {
        f("key", m.key);
        f("value", m.value);
    }
    bool operator==(const StreamsKeyValue&) const = default;
};

/// An instance serves interactive queries at this address.
struct StreamsEndpoint {
    std::string host;
    uint16_t port = 0;

    static void fields(auto& m, auto& f) {
        f("host", m.host);
        f("port", m.port);
    }
    bool operator==(const StreamsEndpoint&) const = default;
};

struct StreamsTaskIds {
    std::string subtopology_id;
    std::vector<int32_t> partitions;

    static void fields(auto& m, auto& f) {
        f("subtopology_id", m.subtopology_id);
        f("partitions", m.partitions);
    }
    bool operator==(const StreamsTaskIds&) const = default;
};

/// The offset is the sum over the task's changelogs.
struct StreamsTaskOffset {
    std::string subtopology_id;
    int32_t partition = 0;
    int64_t offset = 0;

    static void fields(auto& m, auto& f) {
        f("subtopology_id", m.subtopology_id);
        f("partition", m.partition);
        f("offset", m.offset);
    }
    bool operator==(const StreamsTaskOffset&) const = default;
};

/// A repartition topic or a changelog.
struct StreamsTopicInfo {
    std::string name;
    int32_t partitions = 0;          // 0: the coordinator decides
    int16_t replication_factor = 0;  // 0: the default
    std::vector<StreamsKeyValue> topic_configs;

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("partitions", m.partitions);
        f("replication_factor", m.replication_factor);
        f("topic_configs", m.topic_configs);
    }
    bool operator==(const StreamsTopicInfo&) const = default;
};

/// These topics need equal partition counts. Each is an index into its subtopology's list.
struct StreamsCopartitionGroup {
    std::vector<int16_t> source_topics;
    std::vector<int16_t> source_topic_regex;
    std::vector<int16_t> repartition_source_topics;

    static void fields(auto& m, auto& f) {
        f("source_topics", m.source_topics);
        f("source_topic_regex", m.source_topic_regex);
        f("repartition_source_topics", m.repartition_source_topics);
    }
    bool operator==(const StreamsCopartitionGroup&) const = default;
};

struct StreamsSubtopology {
    std::string subtopology_id;
    std::vector<std::string> source_topics;
    std::vector<std::string> source_topic_regex;
    std::vector<StreamsTopicInfo> state_changelog_topics;
    std::vector<std::string> repartition_sink_topics;
    std::vector<StreamsTopicInfo> repartition_source_topics;
    std::vector<StreamsCopartitionGroup> copartition_groups;

    static void fields(auto& m, auto& f) {
        f("subtopology_id", m.subtopology_id);
        f("source_topics", m.source_topics);
        f("source_topic_regex", m.source_topic_regex);
        f("state_changelog_topics", m.state_changelog_topics);
        f("repartition_sink_topics", m.repartition_sink_topics);
        f("repartition_source_topics", m.repartition_source_topics);
        f("copartition_groups", m.copartition_groups);
    }
    bool operator==(const StreamsSubtopology&) const = default;
};

struct StreamsTopology {
    int32_t epoch = 0;
    std::vector<StreamsSubtopology> subtopologies;

    static void fields(auto& m, auto& f) {
        f("epoch", m.epoch);
        f("subtopologies", m.subtopologies);
    }
    bool operator==(const StreamsTopology&) const = default;
};

/// The topics that a subtopology reads, among them repartition topics.
std::vector<std::string_view> input_topics(const auto& subtopology) {
    std::vector<std::string_view> names(subtopology.source_topics.begin(),
                                        subtopology.source_topics.end());
    for (const auto& topic : subtopology.repartition_source_topics) names.emplace_back(topic.name);
    return names;
}

/// All topics that a subtopology names.
std::vector<std::string_view> topics_of(const auto& subtopology) {
    auto names = input_topics(subtopology);
    for (const auto& name : subtopology.repartition_sink_topics) names.emplace_back(name);
    for (const auto& topic : subtopology.state_changelog_topics) names.emplace_back(topic.name);
    return names;
}

}  // namespace kafka
