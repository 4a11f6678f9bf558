#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"
#include "common/kafka/messages/reversal_status.h"

namespace kafka {

inline constexpr uint32_t tier_bytes_tag = 10'001;
inline constexpr uint32_t lost_offsets_tag = 10'002;

/// Shows the broker's log directories and what they hold. No topics (null): all.
struct DescribeLogDirsRequest {
    static constexpr Api api = api_of(ApiKey::describe_log_dirs);

    std::optional<std::vector<TopicPartitionList>> topics = std::vector<TopicPartitionList>{};
    std::vector<ReversalQuery> reversal = {};

    static void fields(auto& m, auto& f) {
        f("topics", m.topics);
        f.tag(reversal_tag, "reversal", m.reversal, since(2));
    }
    bool operator==(const DescribeLogDirsRequest&) const = default;
};

struct DescribeLogDirsResponse {
    static constexpr Api api = api_of(ApiKey::describe_log_dirs);

    struct DescribeLogDirsPartition {
        int32_t partition_index = 0;
        int64_t partition_size = 0;  // bytes
        int64_t offset_lag = 0;      // behind the high watermark
        bool is_future_key = false;  // a copy that moves to this directory
        /// Only from the leader of a tiered partition: its bytes in the bucket, or -1 if unknown.
        int64_t tier_bytes = 0;
        int64_t lost_offsets = 0;  // in the bucket, whose records a restore has given up

        static void fields(auto& m, auto& f) {
            f("partition_index", m.partition_index);
            f("partition_size", m.partition_size);
            f("offset_lag", m.offset_lag);
            f("is_future_key", m.is_future_key);
            f.tag(tier_bytes_tag, "tier_bytes", m.tier_bytes, since(2));
            f.tag(lost_offsets_tag, "lost_offsets", m.lost_offsets, since(2));
        }
        bool operator==(const DescribeLogDirsPartition&) const = default;
    };

    struct DescribeLogDirsTopic {
        std::string name;
        std::vector<DescribeLogDirsPartition> partitions;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("partitions", m.partitions);
        }
        bool operator==(const DescribeLogDirsTopic&) const = default;
    };

    struct DescribeLogDirsResult {
        ErrorCode error_code = ErrorCode::none;
        std::string log_dir;
        std::vector<DescribeLogDirsTopic> topics;
        int64_t total_bytes = -1;   // of the volume; -1: not known
        int64_t usable_bytes = -1;  // of the volume; -1: not known
        bool is_cordoned = false;
        LogDirReversal reversal = {};

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("log_dir", m.log_dir);
            f("topics", m.topics);
            f("total_bytes", m.total_bytes, since(4));
            f("usable_bytes", m.usable_bytes, since(4));
            f("is_cordoned", m.is_cordoned, since(5));
            f.tag(reversal_tag, "reversal", m.reversal, since(2));
        }
        bool operator==(const DescribeLogDirsResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::vector<DescribeLogDirsResult> results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code, since(3));
        f("results", m.results);
    }
    bool operator==(const DescribeLogDirsResponse&) const = default;
};

}  // namespace kafka
