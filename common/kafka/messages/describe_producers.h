#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Shows the idempotent and transactional producers of partitions (KIP-664).
struct DescribeProducersRequest {
    static constexpr Api api = api_of(ApiKey::describe_producers);

    std::vector<TopicPartitionIndexes> topics;

    static void fields(auto& m, auto& f) { f("topics", m.topics); }
    bool operator==(const DescribeProducersRequest&) const = default;
};

struct DescribeProducersResponse {
    static constexpr Api api = api_of(ApiKey::describe_producers);

    struct TopicResponse {
        struct PartitionResponse {
            struct ProducerState {
                int64_t producer_id = 0;
                int32_t producer_epoch = 0;
                int32_t last_sequence = -1;
                int64_t last_timestamp = -1;
                int32_t coordinator_epoch = 0;
                int64_t current_txn_start_offset = -1;  // -1: no transaction is open

                static void fields(auto& m, auto& f) {
                    f("producer_id", m.producer_id);
                    f("producer_epoch", m.producer_epoch);
                    f("last_sequence", m.last_sequence);
                    f("last_timestamp", m.last_timestamp);
                    f("coordinator_epoch", m.coordinator_epoch);
                    f("current_txn_start_offset", m.current_txn_start_offset);
                }
                bool operator==(const ProducerState&) const = default;
            };

            int32_t partition_index = 0;
            ErrorCode error_code = ErrorCode::none;
            std::optional<std::string> error_message;
            std::vector<ProducerState> active_producers;

            static void fields(auto& m, auto& f) {
                f("partition_index", m.partition_index);
                f("error_code", m.error_code);
                f("error_message", m.error_message);
                f("active_producers", m.active_producers);
            }
            bool operator==(const PartitionResponse&) const = default;
        };

        std::string name;
        std::vector<PartitionResponse> partitions;

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("partitions", m.partitions);
        }
        bool operator==(const TopicResponse&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<TopicResponse> topics;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("topics", m.topics);
    }
    bool operator==(const DescribeProducersResponse&) const = default;
};

}  // namespace kafka
