#pragma once
#include <cstdint>

#include "common/kafka/wire.h"

namespace kafka {

/// Extends the expiry time of a delegation token (KIP-48).
struct RenewDelegationTokenRequest {
    static constexpr Api api = api_of(ApiKey::renew_delegation_token);

    base::Bytes hmac;
    int64_t renew_period_ms = 0;  // from now; 0 or less: the brokers' maximum

    static void fields(auto& m, auto& f) {
        f("hmac", m.hmac);
        f("renew_period_ms", m.renew_period_ms);
    }
    bool operator==(const RenewDelegationTokenRequest&) const = default;
};

struct RenewDelegationTokenResponse {
    static constexpr Api api = api_of(ApiKey::renew_delegation_token);

    ErrorCode error_code = ErrorCode::none;
    int64_t expiry_timestamp_ms = 0;
    int32_t throttle_time_ms = 0;  // how long the client should pause

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("expiry_timestamp_ms", m.expiry_timestamp_ms);
        f("throttle_time_ms", m.throttle_time_ms);
    }
    bool operator==(const RenewDelegationTokenResponse&) const = default;
};

}  // namespace kafka
