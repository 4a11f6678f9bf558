#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Carries one message of the mechanism that SaslHandshake selected.
struct SaslAuthenticateRequest {
    static constexpr Api api = api_of(ApiKey::sasl_authenticate);

    base::Bytes auth_bytes;

    static void fields(auto& m, auto& f) { f("auth_bytes", m.auth_bytes); }
    bool operator==(const SaslAuthenticateRequest&) const = default;
};

struct SaslAuthenticateResponse {
    static constexpr Api api = api_of(ApiKey::sasl_authenticate);

    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    base::Bytes auth_bytes;
    int64_t session_lifetime_ms = 0;  // the time within which to re-authenticate; 0: no limit

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("auth_bytes", m.auth_bytes);
        f("session_lifetime_ms", m.session_lifetime_ms, since(1));
    }
    bool operator==(const SaslAuthenticateResponse&) const = default;
};

}  // namespace kafka
