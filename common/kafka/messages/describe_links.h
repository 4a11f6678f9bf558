#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/link_states.h"
#include "common/kafka/messages/common.h"
#include "common/kafka/messages/link_status.h"

namespace kafka {

/// Describes cluster links with their topics and progress. Specific to Moldau. The active
/// controller responds. common/metadata/link.h explains the fields that come from the metadata.
struct DescribeLinksRequest {
    static constexpr Api api = api_of(ApiKey::describe_links);

    std::optional<std::string> name;  // null: all links

    static void fields(auto& m, auto& f) { f("name", m.name); }
    bool operator==(const DescribeLinksRequest&) const = default;
};

struct DescribeLinksResponse {
    static constexpr Api api = api_of(ApiKey::describe_links);

    struct Partition {
        int32_t index = 0;
        int32_t leader = -1;
        base::CopyFailure failure = base::CopyFailure::none;
        int64_t failure_offset = -1;
        std::string failure_message;
        int64_t copied_end = -1;
        int64_t source_end = -1;
        std::vector<OpenTransaction> aborted;
        int64_t reversal_offset = -1;
        /// -1 if the current leader has not reported within 10 s; `progress` is then unknown.
        int64_t report_age_ms = -1;
        CopyProgress progress;

        static void fields(auto& m, auto& f) {
            f("index", m.index);
            f("leader", m.leader);
            f("failure", m.failure);
            f("failure_offset", m.failure_offset);
            f("failure_message", m.failure_message);
            f("copied_end", m.copied_end);
            f("source_end", m.source_end);
            f("aborted", m.aborted);
            f("reversal_offset", m.reversal_offset);
            f("report_age_ms", m.report_age_ms);
            f("progress", m.progress);
        }
        bool operator==(const Partition&) const = default;
    };

    struct Topic {
        std::string name;
        base::Uuid topic_id;
        base::Uuid source_topic_id;
        base::CopyState state = base::CopyState::copying;
        int32_t state_epoch = 0;
        int64_t since_ms = 0;
        std::string drain_error;
        std::vector<Partition> partitions;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("topic_id", m.topic_id);
            f("source_topic_id", m.source_topic_id);
            f("state", m.state);
            f("state_epoch", m.state_epoch);
            f("since_ms", m.since_ms);
            f("drain_error", m.drain_error);
            f("partitions", m.partitions);
        }
        bool operator==(const Topic&) const = default;
    };

    struct Link {
        std::string name;
        std::string source_cluster_id;
        base::LinkState state = base::LinkState::active;
        int64_t since_ms = 0;
        std::string drain_error;
        int32_t supervisor = -1;
        std::vector<ConfigValue> options;  // those that are set; a secret's value is null
        std::vector<SyncProgress> sync;    // empty: the supervisor has not reported
        std::vector<Topic> topics;
        std::vector<std::string> deleted_topics = {};
        std::vector<std::string> encrypted_options = {};  // other secrets are stored in plain text

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("source_cluster_id", m.source_cluster_id);
            f("state", m.state);
            f("since_ms", m.since_ms);
            f("drain_error", m.drain_error);
            f("supervisor", m.supervisor);
            f("options", m.options);
            f("sync", m.sync);
            f("topics", m.topics);
            f.tag(0, "deleted_topics", m.deleted_topics, always);
            f.tag(1, "encrypted_options", m.encrypted_options, always);
        }
        bool operator==(const Link&) const = default;
    };

    int32_t throttle_time_ms = 0;
    ErrorCode error_code = ErrorCode::none;  // resource_not_found: no link has this name
    std::optional<std::string> error_message;
    std::vector<Link> links;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("links", m.links);
    }
    bool operator==(const DescribeLinksResponse&) const = default;
};

}  // namespace kafka
