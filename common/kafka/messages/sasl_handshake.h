#pragma once
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Selects the SASL mechanism of a connection. After version 0, the mechanism's messages follow as
/// size-prefixed frames without a header. After version 1, they are sent in SaslAuthenticate.
struct SaslHandshakeRequest {
    static constexpr Api api = api_of(ApiKey::sasl_handshake);

    std::string mechanism;

    static void fields(auto& m, auto& f) { f("mechanism", m.mechanism); }
    bool operator==(const SaslHandshakeRequest&) const = default;
};

struct SaslHandshakeResponse {
    static constexpr Api api = api_of(ApiKey::sasl_handshake);

    ErrorCode error_code = ErrorCode::none;
    std::vector<std::string> mechanisms;  // enabled on the listener

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("mechanisms", m.mechanisms);
    }
    bool operator==(const SaslHandshakeResponse&) const = default;
};

}  // namespace kafka
