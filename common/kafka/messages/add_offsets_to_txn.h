#pragma once
#include <cstdint>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Announces that a transaction will commit offsets for a group. Clients with transaction version 2
/// don't send it.
struct AddOffsetsToTxnRequest {
    static constexpr Api api = api_of(ApiKey::add_offsets_to_txn);

    std::string transactional_id;
    int64_t producer_id = 0;
    int16_t producer_epoch = 0;
    std::string group_id;

    static void fields(auto& m, auto& f) {
        f("transactional_id", m.transactional_id);
        f("producer_id", m.producer_id);
        f("producer_epoch", m.producer_epoch);
        f("group_id", m.group_id);
    }
    bool operator==(const AddOffsetsToTxnRequest&) const = default;
};

struct AddOffsetsToTxnResponse {
    static constexpr Api api = api_of(ApiKey::add_offsets_to_txn);

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
    }
    bool operator==(const AddOffsetsToTxnResponse&) const = default;
};

}  // namespace kafka
