#pragma once
#include <cstdint>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Commits or aborts a transaction. From version 5 on, the producer continues with a new epoch
/// (KIP-890).
struct EndTxnRequest {
    static constexpr Api api = api_of(ApiKey::end_txn);

    std::string transactional_id;
    int64_t producer_id = 0;
    int16_t producer_epoch = 0;
    bool committed = false;  // else aborted

    static void fields(auto& m, auto& f) {
        f("transactional_id", m.transactional_id);
        f("producer_id", m.producer_id);
        f("producer_epoch", m.producer_epoch);
        f("committed", m.committed);
    }
    bool operator==(const EndTxnRequest&) const = default;
};

struct EndTxnResponse {
    static constexpr Api api = api_of(ApiKey::end_txn);

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    int64_t producer_id = -1;     // for the next transaction
    int16_t producer_epoch = -1;  // likewise

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("producer_id", m.producer_id, since(5));
        f("producer_epoch", m.producer_epoch, since(5));
    }
    bool operator==(const EndTxnResponse&) const = default;
};

}  // namespace kafka
