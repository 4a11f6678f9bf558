#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Sets and removes the quotas of users, client ids and addresses (KIP-546).
struct AlterClientQuotasRequest {
    static constexpr Api api = api_of(ApiKey::alter_client_quotas);

    struct EntryData {
        using EntityData = QuotaEntityPart;

        struct OpData {
            std::string key;
            double value = 0;
            bool remove = false;

            static void fields(auto& m, auto& f) {
                f("key", m.key);
                f("value", m.value);
                f("remove", m.remove);
            }
            bool operator==(const OpData&) const = default;
        };

        std::vector<EntityData> entity;
        std::vector<OpData> ops;

        static void fields(auto& m, auto& f) {
            f("entity", m.entity);
            f("ops", m.ops);
        }
        bool operator==(const EntryData&) const = default;
    };

    std::vector<EntryData> entries;
    bool validate_only = false;

    static void fields(auto& m, auto& f) {
        f("entries", m.entries);
        f("validate_only", m.validate_only);
    }
    bool operator==(const AlterClientQuotasRequest&) const = default;
};

struct AlterClientQuotasResponse {
    static constexpr Api api = api_of(ApiKey::alter_client_quotas);

    struct EntryData {
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message = "";
        std::vector<QuotaEntityPart> entity;

        static void fields(auto& m, auto& f) {
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("entity", m.entity);
        }
        bool operator==(const EntryData&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<EntryData> entries;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("entries", m.entries);
    }
    bool operator==(const AlterClientQuotasResponse&) const = default;
};

}  // namespace kafka
