#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/messages/common.h"

namespace kafka {

/// Shows delegation tokens with their secrets (KIP-48). Null owners: all that the client may see.
struct DescribeDelegationTokenRequest {
    static constexpr Api api = api_of(ApiKey::describe_delegation_token);

    std::optional<std::vector<TokenPrincipal>> owners = std::vector<TokenPrincipal>{};

    static void fields(auto& m, auto& f) { f("owners", m.owners); }
    bool operator==(const DescribeDelegationTokenRequest&) const = default;
};

struct DescribeDelegationTokenResponse {
    static constexpr Api api = api_of(ApiKey::describe_delegation_token);

    struct DescribedDelegationToken {
        std::string principal_type;  // of the owner
        std::string principal_name;
        std::string token_requester_principal_type;
        std::string token_requester_principal_name;
        int64_t issue_timestamp = 0;
        int64_t expiry_timestamp = 0;
        int64_t max_timestamp = 0;
        std::string token_id;
        base::Bytes hmac;
        std::vector<TokenPrincipal> renewers;

        static void fields(auto& m, auto& f) {
            f("principal_type", m.principal_type);
            f("principal_name", m.principal_name);
            f("token_requester_principal_type", m.token_requester_principal_type, since(3));
            f("token_requester_principal_name", m.token_requester_principal_name, since(3));
            f("issue_timestamp", m.issue_timestamp);
            f("expiry_timestamp", m.expiry_timestamp);
            f("max_timestamp", m.max_timestamp);
            f("token_id", m.token_id);
            f("hmac", m.hmac);
            f("renewers", m.renewers);
        }
        bool operator==(const DescribedDelegationToken&) const = default;
    };

    ErrorCode error_code = ErrorCode::none;
    std::vector<DescribedDelegationToken> tokens;
    int32_t throttle_time_ms = 0;  // how long the client should pause

    static void fields(auto& m, auto& f) {
        f("error_code", m.error_code);
        f("tokens", m.tokens);
        f("throttle_time_ms", m.throttle_time_ms);
    }
    bool operator==(const DescribeDelegationTokenResponse&) const = default;
};

}  // namespace kafka
