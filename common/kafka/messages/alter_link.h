#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Creates, changes or deletes a link to another cluster, or changes the state of its topics.
/// Specific to Moldau. It takes effect as a whole or not at all. A promotion or failover has only
/// begun when the response arrives: DescribeLinks shows when the topics are writable.
struct AlterLinkRequest {
    static constexpr Api api = api_of(ApiKey::alter_link);

    enum class Action : int8_t {
        create,  // with `options`; fails unless the broker can log in to the source
        alter,   // sets `options`, and removes those without a value
        remove,  // fails while one of its topics is read-only
        pause,
        resume,  // also retries failed partitions, and cancels a promotion that still drains
        promote,
        failover,
        reverse,  // creates or alters the link, and turns the topics in `reversals` into copies
    };

    /// A transaction of this cluster that the source aborted when it was cut over.
    struct TornTransaction {
        int32_t partition_index = 0;
        int64_t producer_id = -1;
        int64_t first_offset = -1;

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("producer_id", m.producer_id);
            f("first_offset", m.first_offset);
        }
        bool operator==(const TornTransaction&) const = default;
    };

    struct Reversal {
        std::string name;
        base::Uuid topic_id;               // ours, which the source has recorded as its origin
        base::Uuid source_topic_id;        // the topic's id at the source
        std::vector<int64_t> copied_ends;  // by partition, from the source's DescribeLinks
        std::vector<TornTransaction> torn = {};
        /// The ends are those of this cluster's own cut-over, and the source is the same as before.
        bool undoes_cut_over = false;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("topic_id", m.topic_id);
            f("source_topic_id", m.source_topic_id);
            f("copied_ends", m.copied_ends);
            f.tag(0, "torn", m.torn, always);
            f.tag(1, "undoes_cut_over", m.undoes_cut_over, always);
        }
        bool operator==(const Reversal&) const = default;
    };

    std::string name;
    Action action = Action::create;
    std::string source_cluster_id;  // create, reverse: the broker fills it in, or verifies it
    std::vector<ConfigValue> options;
    /// For pause, resume, promote and failover. Null: the link itself and all of its topics.
    std::optional<std::vector<std::string>> topics;
    int32_t drain_timeout_ms = 60'000;  // promote
    std::vector<Reversal> reversals;
    bool validate_only = false;

    static void fields(auto& m, auto& f) {
        f("name", m.name);
        f("action", m.action);
        f("source_cluster_id", m.source_cluster_id);
        f("options", m.options);
        f("topics", m.topics);
        f("drain_timeout_ms", m.drain_timeout_ms);
        f("reversals", m.reversals);
        f("validate_only", m.validate_only);
    }
    bool operator==(const AlterLinkRequest&) const = default;
};

struct AlterLinkResponse {
    static constexpr Api api = api_of(ApiKey::alter_link);

    int32_t throttle_time_ms = 0;
    /// resource_not_found: no such link; duplicate_resource: it exists; invalid_config;
    /// unknown_topic_or_partition; policy_violation: not in this state; unsupported_version.
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<std::string> topics;  // those that it changed

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("topics", m.topics);
    }
    bool operator==(const AlterLinkResponse&) const = default;
};

}  // namespace kafka
