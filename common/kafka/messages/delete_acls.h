#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Deletes the access control lists that match a filter; null matches everything.
struct DeleteAclsRequest {
    static constexpr Api api = api_of(ApiKey::delete_acls);

    struct DeleteAclsFilter {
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
        bool operator==(const DeleteAclsFilter&) const = default;
    };

    std::vector<DeleteAclsFilter> filters;

    static void fields(auto& m, auto& f) { f("filters", m.filters); }
    bool operator==(const DeleteAclsRequest&) const = default;
};

struct DeleteAclsResponse {
    static constexpr Api api = api_of(ApiKey::delete_acls);

    struct DeleteAclsFilterResult {
        struct DeleteAclsMatchingAcl {
            ErrorCode error_code = ErrorCode::none;
            std::optional<std::string> error_message = "";
            int8_t resource_type = 0;
            std::string resource_name;
            int8_t pattern_type = 3;
            std::string principal;
            std::string host;
            int8_t operation = 0;
            int8_t permission_type = 0;

            static void fields(auto& m, auto& f) {
                f("error_code", m.error_code);
                f("error_message", m.error_message);
                f("resource_type", m.resource_type);
                f("resource_name", m.resource_name);
                f("pattern_type", m.pattern_type);
                f("principal", m.principal);
                f("host", m.host);
                f("operation", m.operation);
                f("permission_type", m.permission_type);
            }
            bool operator==(const DeleteAclsMatchingAcl&) const = default;
        };

        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message = "";
        std::vector<DeleteAclsMatchingAcl> matching_acls;

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("matching_acls", m.matching_acls);
        }
        bool operator==(const DeleteAclsFilterResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<DeleteAclsFilterResult> filter_results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("filter_results", m.filter_results);
    }
    bool operator==(const DeleteAclsResponse&) const = default;
};

}  // namespace kafka
