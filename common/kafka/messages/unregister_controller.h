#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "common/kafka/wire.h"

namespace kafka {

/// Removes a controller that no longer votes from the cluster.
struct UnregisterControllerRequest {
    static constexpr Api api = api_of(ApiKey::unregister_controller);

    int32_t controller_id = 0;

    static void fields(auto& m, auto& f) { f("controller_id", m.controller_id); }
    bool operator==(const UnregisterControllerRequest&) const = default;
};

struct UnregisterControllerResponse {
    static constexpr Api api = api_of(ApiKey::unregister_controller);

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = "";

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
    }
    bool operator==(const UnregisterControllerResponse&) const = default;
};

}  // namespace kafka
