#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Shows which users have SCRAM credentials (KIP-554). No users: all.
struct DescribeUserScramCredentialsRequest {
    static constexpr Api api = api_of(ApiKey::describe_user_scram_credentials);

    struct UserName {
        std::string name;

        static void fields(auto& m, auto& f) { f("name", m.name); }
        bool operator==(const UserName&) const = default;
    };

    std::optional<std::vector<UserName>> users = std::vector<UserName>{};

    static void fields(auto& m, auto& f) { f("users", m.users); }
    bool operator==(const DescribeUserScramCredentialsRequest&) const = default;
};

struct DescribeUserScramCredentialsResponse {
    static constexpr Api api = api_of(ApiKey::describe_user_scram_credentials);

    struct DescribeUserScramCredentialsResult {
        struct CredentialInfo {
            int8_t mechanism = 0;  // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512
            int32_t iterations = 0;

            static void fields(auto& m, auto& f) {
                f("mechanism", m.mechanism);
                f("iterations", m.iterations);
            }
            bool operator==(const CredentialInfo&) const = default;
        };

        std::string user;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message = "";
        std::vector<CredentialInfo> credential_infos;

        static void fields(auto& m, auto& f) {
            f("user", m.user);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
            f("credential_infos", m.credential_infos);
        }
        bool operator==(const DescribeUserScramCredentialsResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message = "";
    std::vector<DescribeUserScramCredentialsResult> results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("error_message", m.error_message);
        f("results", m.results);
    }
    bool operator==(const DescribeUserScramCredentialsResponse&) const = default;
};

}  // namespace kafka
