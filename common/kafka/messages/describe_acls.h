#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Shows access control lists. A filter that is null matches everything.
struct DescribeAclsRequest {
    static constexpr Api api = api_of(ApiKey::describe_acls);

    int8_t resource_type_filter = 0;
    std::optional<std::string> resource_name_filter = "";
    int8_t pattern_type_filter = 3;
    std::optional<std::string> principal_filter = "";
    std::optional<std::string> host_filter = "";
    int8_t operation = 0;
    int8_t permission_type = 0;

    static void fields(auto& m, auto& f) {
        f("resource_type_filter", m.resource_type_filter);
        f("resource_name_filter", m.resource_name_filter);
        f("pattern_type_filter", m.pattern_type_filter);
        f("principal_filter", m.principal_filter);
        f("host_filter", m.host_filter);
        f("operation", m.operation);
        f("permission_type", m.permission_type);
    }
    bool operator==(const DescribeAclsRequest&) const = default;
};

struct DescribeAclsResponse {
    static constexpr Api api = api_of(ApiKey::describe_acls);

    struct DescribeAclsResource {
        struct AclDescription {
            std::string principal;
            std::string host;
            int8_t operation = 0;
            int8_t permission_type = 0;

            static void fields(auto& m, auto& f) {
                f("principal", m.principal);
                f("host", m.host);
                f("operation", m.operation);
                f("permission_type", m.permission_type);
            }
            bool operator==(const AclDescription&) const = default;
        };

        int8_t resource_type = 0;
        std::string resource_name;
        int8_t pattern_type = 3;
        std::vector<AclDescription> acls;

        static void fields(auto& m, auto& f) {
            f("resource_type", m.resource_type);
            f("resource_name", m.resource_name);
            f("pattern_type", m.pattern_type);
            f("acls", m.acls);
        }
        bool operator==(const DescribeAclsResource&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = "";
    std::vector<DescribeAclsResource> resources;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("resources", m.resources);
    }
    bool operator==(const DescribeAclsResponse&) const = default;
};

}  // namespace kafka
