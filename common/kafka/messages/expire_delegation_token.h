#pragma once
#include <cstdint>

#include "common/kafka/wire.h"

namespace kafka {

/// Changes when a delegation token expires, or deletes it (KIP-48).
struct ExpireDelegationTokenRequest {
    static constexpr Api api = api_of(ApiKey::expire_delegation_token);

    base::Bytes hmac;
    int64_t expiry_time_period_ms = 0;  // from now; negative: delete the token

    static void fields(auto& m, auto& f) {
        f("hmac", m.hmac);
        f("expiry_time_period_ms", m.expiry_time_period_ms);
    }
    bool operator==(const ExpireDelegationTokenRequest&) const = default;
};

struct ExpireDelegationTokenResponse {
    static constexpr Api api = api_of(ApiKey::expire_delegation_token);

    ErrorCode error_code = ErrorCode::none;
    int64_t expiry_timestamp_ms = 0;
    int32_t throttle_time_ms = 0;  // how long the client should pause

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("expiry_timestamp_ms", m.expiry_timestamp_ms);
        f("throttle_time_ms", m.throttle_time_ms);
    }
    bool operator==(const ExpireDelegationTokenResponse&) const = default;
};

}  // namespace kafka
