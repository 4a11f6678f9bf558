#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/streams_common.h"

namespace kafka {

/// Describes streams groups.
struct StreamsGroupDescribeRequest {
    static constexpr Api api = api_of(ApiKey::streams_group_describe);

    std::vector<std::string> group_ids;
    bool include_authorized_operations = false;
    bool include_topology_description = false;

    static void fields(auto& m, auto& f) {
        f("group_ids", m.group_ids);
        f("include_authorized_operations", m.include_authorized_operations);
        f("include_topology_description", m.include_topology_description, since(1));
    }
    bool operator==(const StreamsGroupDescribeRequest&) const = default;
};

/// The processors of a topology (KIP-1331), which only a plug-in of Kafka's stores.
struct TopologyDescription {
    struct Node {
        std::string name;
        int8_t node_type = 0;
        std::vector<std::string> source_topics;
        std::optional<std::string> sink_topic;
        std::vector<std::string> stores;
        std::vector<std::string> successors;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("node_type", m.node_type);
            f("source_topics", m.source_topics);
            f("sink_topic", m.sink_topic);
            f("stores", m.stores);
            f("successors", m.successors);
        }
        bool operator==(const Node&) const = default;
    };

    struct Subtopology {
        std::string subtopology_id;
        std::vector<Node> nodes;

        static void fields(auto& m, auto& f) {
            f("subtopology_id", m.subtopology_id);
            f("nodes", m.nodes);
        }
        bool operator==(const Subtopology&) const = default;
    };

    struct GlobalStore {
        Node source;
        Node processor;

        static void fields(auto& m, auto& f) {
            f("source", m.source);
            f("processor", m.processor);
        }
        bool operator==(const GlobalStore&) const = default;
    };

    std::vector<Subtopology> subtopologies;
    std::vector<GlobalStore> global_stores;

    static void fields(auto& m, auto& f) {
        f("subtopologies", m.subtopologies);
        f("global_stores", m.global_stores);
    }
    bool operator==(const TopologyDescription&) const = default;
};

struct StreamsGroupDescribeResponse {
    static constexpr Api api = api_of(ApiKey::streams_group_describe);

    struct Subtopology {
        std::string subtopology_id;
        std::vector<std::string> source_topics;
        std::vector<std::string> repartition_sink_topics;
        std::vector<StreamsTopicInfo> state_changelog_topics;
        std::vector<StreamsTopicInfo> repartition_source_topics;

        static void fields(auto& m, auto& f) {
            f("subtopology_id", m.subtopology_id);
            f("source_topics", m.source_topics);
            f("repartition_sink_topics", m.repartition_sink_topics);
            f("state_changelog_topics", m.state_changelog_topics);
            f("repartition_source_topics", m.repartition_source_topics);
        }
        bool operator==(const Subtopology&) const = default;
    };

    struct Topology {
        int32_t epoch = 0;
        std::optional<std::vector<Subtopology>> subtopologies;

        static void fields(auto& m, auto& f) {
            f("epoch", m.epoch);
            f("subtopologies", m.subtopologies);
        }
        bool operator==(const Topology&) const = default;
    };

    struct Assignment {
        std::vector<StreamsTaskIds> active_tasks;
        std::vector<StreamsTaskIds> standby_tasks;
        std::vector<StreamsTaskIds> warmup_tasks;

        static void fields(auto& m, auto& f) {
            f("active_tasks", m.active_tasks);
            f("standby_tasks", m.standby_tasks);
            f("warmup_tasks", m.warmup_tasks);
        }
        bool operator==(const Assignment&) const = default;
    };

    struct Member {
        std::string member_id;
        int32_t member_epoch = 0;
        std::optional<std::string> instance_id;
        std::optional<std::string> rack_id;
        std::string client_id;
        std::string client_host;
        int32_t topology_epoch = 0;
        std::string process_id;
        std::optional<StreamsEndpoint> user_endpoint;
        std::vector<StreamsKeyValue> client_tags;
        std::vector<StreamsTaskOffset> task_offsets;
        std::vector<StreamsTaskOffset> task_end_offsets;
        Assignment assignment;
        Assignment target_assignment;
        bool is_classic = false;

        static void fields(auto& m, auto& f) {
            f("member_id", m.member_id);
            f("member_epoch", m.member_epoch);
            f("instance_id", m.instance_id);
            f("rack_id", m.rack_id);
            f("client_id", m.client_id);
            f("client_host", m.client_host);
            f("topology_epoch", m.topology_epoch);
            f("process_id", m.process_id);
            f("user_endpoint", m.user_endpoint);
            f("client_tags", m.client_tags);
            f("task_offsets", m.task_offsets);
            f("task_end_offsets", m.task_end_offsets);
            f("assignment", m.assignment);
            f("target_assignment", m.target_assignment);
            f("is_classic", m.is_classic);
        }
        bool operator==(const Member&) const = default;
    };

    struct DescribedGroup {
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message;
        std::string group_id;
        std::string group_state;
        int32_t group_epoch = 0;
        int32_t assignment_epoch = 0;
        std::optional<Topology> topology;
        std::vector<Member> members;
        int32_t authorized_operations = INT32_MIN;
        std::optional<TopologyDescription> topology_description;
        int8_t topology_description_status = 0;  // 0: not requested, 1: not stored
        std::optional<std::string> assignor_name;

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("group_id", m.group_id);
            f("group_state", m.group_state);
            f("group_epoch", m.group_epoch);
            f("assignment_epoch", m.assignment_epoch);
            f("topology", m.topology);
            f("members", m.members);
            f("authorized_operations", m.authorized_operations);
            f("topology_description", m.topology_description, since(1));
            f("topology_description_status", m.topology_description_status, since(1));
            f("assignor_name", m.assignor_name, since(1));
        }
        bool operator==(const DescribedGroup&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<DescribedGroup> groups;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("groups", m.groups);
    }
    bool operator==(const StreamsGroupDescribeResponse&) const = default;
};

}  // namespace kafka
