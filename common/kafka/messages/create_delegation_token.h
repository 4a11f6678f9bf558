#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Creates a token that lets its holder authenticate as the token's owner (KIP-48).
struct CreateDelegationTokenRequest {
    static constexpr Api api = api_of(ApiKey::create_delegation_token);

    // Null or empty: the requester.
    std::optional<std::string> owner_principal_type = "";
    std::optional<std::string> owner_principal_name = "";
    std::vector<TokenPrincipal> renewers;
    int64_t max_lifetime_ms = 0;  // 0 or less: the brokers' maximum

    static void fields(auto& m, auto& f) {
        f("owner_principal_type", m.owner_principal_type, since(3));
        f("owner_principal_name", m.owner_principal_name, since(3));
        f("renewers", m.renewers);
        f("max_lifetime_ms", m.max_lifetime_ms);
    }
    bool operator==(const CreateDelegationTokenRequest&) const = default;
};

struct CreateDelegationTokenResponse {
    static constexpr Api api = api_of(ApiKey::create_delegation_token);

    ErrorCode error_code = ErrorCode::none;
    std::string principal_type;  // of the owner
    std::string principal_name;
    std::string token_requester_principal_type;
    std::string token_requester_principal_name;
    int64_t issue_timestamp_ms = 0;
    int64_t expiry_timestamp_ms = 0;
    int64_t max_timestamp_ms = 0;
    std::string token_id;
    base::Bytes hmac;
    int32_t throttle_time_ms = 0;  // how long the client should pause

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("principal_type", m.principal_type);
        f("principal_name", m.principal_name);
        f("token_requester_principal_type", m.token_requester_principal_type, since(3));
        f("token_requester_principal_name", m.token_requester_principal_name, since(3));
        f("issue_timestamp_ms", m.issue_timestamp_ms);
        f("expiry_timestamp_ms", m.expiry_timestamp_ms);
        f("max_timestamp_ms", m.max_timestamp_ms);
        f("token_id", m.token_id);
        f("hmac", m.hmac);
        f("throttle_time_ms", m.throttle_time_ms);
    }
    bool operator==(const CreateDelegationTokenResponse&) const = default;
};

}  // namespace kafka
