#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Shows the transactions of these transactional ids (KIP-664).
struct DescribeTransactionsRequest {
    static constexpr Api api = api_of(ApiKey::describe_transactions);

    std::vector<std::string> transactional_ids;

    static void fields(auto& m, auto& f) { f("transactional_ids", m.transactional_ids); }
    bool operator==(const DescribeTransactionsRequest&) const = default;
};

struct DescribeTransactionsResponse {
    static constexpr Api api = api_of(ApiKey::describe_transactions);

    struct TransactionState {
        ErrorCode error_code = ErrorCode::none;
        std::string transactional_id;
        std::string transaction_state;
        int32_t transaction_timeout_ms = 0;
        int64_t transaction_start_time_ms = 0;
        int64_t producer_id = 0;
        int16_t producer_epoch = 0;
        std::vector<TopicPartitionList> topics;

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("transactional_id", m.transactional_id);
            f("transaction_state", m.transaction_state);
            f("transaction_timeout_ms", m.transaction_timeout_ms);
            f("transaction_start_time_ms", m.transaction_start_time_ms);
            f("producer_id", m.producer_id);
            f("producer_epoch", m.producer_epoch);
            f("topics", m.topics);
        }
        bool operator==(const TransactionState&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<TransactionState> transaction_states;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("transaction_states", m.transaction_states);
    }
    bool operator==(const DescribeTransactionsResponse&) const = default;
};

}  // namespace kafka
