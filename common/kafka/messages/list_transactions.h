#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Lists the transactional ids that a broker coordinates (KIP-664). An empty filter matches all.
struct ListTransactionsRequest {
    static constexpr Api api = api_of(ApiKey::list_transactions);

    std::vector<std::string> state_filters;
    std::vector<int64_t> producer_id_filters;
    int64_t duration_filter = -1;  // only transactions open for longer than this, in ms; -1: any
    std::optional<std::string> transactional_id_pattern;

    static void fields(auto& m, auto& f) {
        f("state_filters", m.state_filters);
        f("producer_id_filters", m.producer_id_filters);
        f("duration_filter", m.duration_filter, since(1));
        f("transactional_id_pattern", m.transactional_id_pattern, since(2));
    }
    bool operator==(const ListTransactionsRequest&) const = default;
};

struct ListTransactionsResponse {
    static constexpr Api api = api_of(ApiKey::list_transactions);

    struct TransactionState {
        std::string transactional_id;
        int64_t producer_id = 0;
        std::string transaction_state;

        static void fields(auto& m, auto& f) {
            f("transactional_id", m.transactional_id);
            f("producer_id", m.producer_id);
            f("transaction_state", m.transaction_state);
        }
        bool operator==(const TransactionState&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::vector<std::string> unknown_state_filters;  // states of the request that don't exist
    std::vector<TransactionState> transaction_states;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("unknown_state_filters", m.unknown_state_filters);
        f("transaction_states", m.transaction_states);
    }
    bool operator==(const ListTransactionsResponse&) const = default;
};

}  // namespace kafka
