#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Shows the quotas of users, client ids and addresses (KIP-546).
struct DescribeClientQuotasRequest {
    static constexpr Api api = api_of(ApiKey::describe_client_quotas);

    struct ComponentData {
        std::string entity_type;  // user, client-id or ip
        int8_t match_type = 0;    // 0: this name, 1: the default, 2: any name
        std::optional<std::string> match = "";

        static void fields(auto& m, auto& f) {
            f("entity_type", m.entity_type);
            f("match_type", m.match_type);
            f("match", m.match);
        }
        bool operator==(const ComponentData&) const = default;
    };

    std::vector<ComponentData> components;
    bool strict = false;  // excludes entities with other entity types

    static void fields(auto& m, auto& f) {
        f("components", m.components);
        f("strict", m.strict);
    }
    bool operator==(const DescribeClientQuotasRequest&) const = default;
};

struct DescribeClientQuotasResponse {
    static constexpr Api api = api_of(ApiKey::describe_client_quotas);

    struct EntryData {
        struct ValueData {
            std::string key;
            double value = 0;

            static void fields(auto& m, auto& f) {
                f("key", m.key);
                f("value", m.value);
            }
            bool operator==(const ValueData&) const = default;
        };

        std::vector<QuotaEntityPart> entity;
        std::vector<ValueData> values;

        static void fields(auto& m, auto& f) {
            f("entity", m.entity);
            f("values", m.values);
        }
        bool operator==(const EntryData&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = "";
    std::optional<std::vector<EntryData>> entries = std::vector<EntryData>{};

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("entries", m.entries);
    }
    bool operator==(const DescribeClientQuotasResponse&) const = default;
};

}  // namespace kafka
