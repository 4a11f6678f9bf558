#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "broker/requests/rights.h"

namespace broker::handlers {

/// What configs belong to, as the wire numbers it.
namespace resource {
inline constexpr int8_t topic = 2;
inline constexpr int8_t broker = 4;
inline constexpr int8_t broker_logger = 8;
inline constexpr int8_t client_metrics = 16;
inline constexpr int8_t group = 32;
}  // namespace resource

/// Why the client of that API has no right to a resource's configs; nothing: it has.
template <kafka::ApiKey api, rights::Operation operation>
std::optional<kafka::Error> why_configs_refused(const Call& call, int8_t type,
                                                const std::string& name) {
    const auto [right, resource_name] = kafka::config_right<api, operation>(type, name);
    return authorization_error(call, right, resource_name);
}

}  // namespace broker::handlers
