#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Adds access control lists.
struct CreateAclsRequest {
    static constexpr Api api = api_of(ApiKey::create_acls);

    struct AclCreation {
        int8_t resource_type = 0;
        std::string resource_name;
        int8_t resource_pattern_type = 3;
        std::string principal;
        std::string host;
        int8_t operation = 0;
        int8_t permission_type = 0;

        static void fields(auto& m, auto& f) {
            f("resource_type", m.resource_type);
            f("resource_name", m.resource_name);
            f("resource_pattern_type", m.resource_pattern_type);
            f("principal", m.principal);
            f("host", m.host);
            f("operation", m.operation);
            f("permission_type", m.permission_type);
        }
        bool operator==(const AclCreation&) const = default;
    };

    std::vector<AclCreation> creations;

    static void fields(auto& m, auto& f) { f("creations", m.creations); }
    bool operator==(const CreateAclsRequest&) const = default;
};

struct CreateAclsResponse {
    static constexpr Api api = api_of(ApiKey::create_acls);

    struct AclCreationResult {
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message = "";

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("error_message", m.error_message);
        }
        bool operator==(const AclCreationResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<AclCreationResult> results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("results", m.results);
    }
    bool operator==(const CreateAclsResponse&) const = default;
};

}  // namespace kafka
